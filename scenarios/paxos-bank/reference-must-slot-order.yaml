# yaml-language-server: $schema=../../specs/scenario.schema.json
# The first ACCEPT of one transfer is lost, so the transfer in the next slot may be chosen first. No node may execute it before the first.
scenario: later slot is chosen first
system: paxos-bank
nodes: {count: 2}
config: {items: 10, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {until: leader of g1, as: leader, others: [follower]}
  - together:
      - {client: c1, at: leader, transfer: {from: 1, to: 2, amount: 1}}
      - {client: c2, at: leader, transfer: {from: 3, to: 4, amount: 1}, after: 5ms}
faults:
  - {when: {message: ACCEPT, nth: 1}, loss: 1}
limits: {timeout: 10s, start: 30s}
requirements: [slot-order]
