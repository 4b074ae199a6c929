# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant is partitioned away until the coordinator times out. Its vote arrives while the decision to abort is
# being replicated in the coordinator's cluster, and it must not change the decision.
scenario: vote arrives after the coordinator has timed out
system: paxos-bank
host: sim
nodes: {count: 6}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {wait: 1s}
  - {client: c2, at: n1, do: {transfer: {from: 1, to: 11, amount: 2}}, expect: {result: applied}}
faults:
  - {when: {message: 2PC-PREPARE, nth: 1}, for: 3020ms, partition: [[n1, n2, n3], [n4, n5, n6]]}
  - {when: {message: ACCEPT, from: n1, to: n2, nth: 2}, loss: 1}
  - {when: {message: ACCEPT, from: n1, to: n3, nth: 2}, loss: 1}
finally: {balances: {1: 8, 11: 12}}
