# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower has prepared a transfer and misses its decision. It then learns of a later entry that spends the money, and must not execute
# that until it has caught up on the decision.
scenario: follower receives an entry that waits for a decision
system: paxos-bank
nodes: {count: 5}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 1000}
steps:
  - {wait: 6s}
  - {until: leader of g2, as: leader, others: [a, b]}
  - {fault: {partition: [[c1, c2], [a, b]], drop: true}}
  - {fault: {delay: 150ms, only: {message: 2PC-COMMIT}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, to: a}}, as: behind}
  - {client: c1, at: n1, transfer: {from: 1, to: 6, amount: 5}, background: true}
  - {until: {message: 2PC-PREPARED}}
  - {wait: 50ms}
  - {fault: {partition: [[a], [leader, b]], drop: true}, as: apart}
  - {wait: 400ms}
  - {heal: apart}
  - {client: c2, at: leader, transfer: {from: 6, to: 7, amount: 12}}
  - {wait: 300ms}
  - {heal: behind}
limits: {timeout: 10s, start: 30s}
requirements: [wait-for-decision]
