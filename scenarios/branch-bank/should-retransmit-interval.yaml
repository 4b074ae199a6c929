# yaml-language-server: $schema=../../specs/scenario.schema.json
# The first copy of a write is lost, and nothing else. A timer with the period `retransmitMs` resends it after 20 to 40 ms. Only virtual
# time is exact enough.
scenario: a lost write is resent after retransmitMs
system: branch-bank
host: sim
nodes: {count: 2}
config: {initialBalance: 10, retransmitMs: 20}
faults:
  - {when: {message: propagate_deposit, nth: 1}, loss: 1}
steps:
  - wait: 10ms
  - together:
      - {client: c1, at: n1, deposit: {amount: 3}, expect: ok}
      - {client: c2, at: n2, query: {}, after: 15ms, expect: {balance: 10}, requirement: retransmit-interval}
      - {client: c2, at: n2, query: {}, after: 70ms, expect: {balance: 13}, requirement: retransmit-interval}
