# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is chosen without one follower, and the leader crashes. Only that follower can win the election. It must
# learn the transfer from the other node's promise and keep it in its slot.
scenario: node that missed a transfer becomes leader
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[a], [old, b]], drop: true}, as: split}
  - {fault: {loss: 1, only: {message: COMMIT}}, as: no-commit}
  - {fault: {loss: 1, only: {message: CATCH-UP}}, as: no-catch-up}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {fault: {crash: old}}
  - {fault: {loss: 1, only: {message: PREPARE, from: b}}, as: no-rival}
  - {heal: split}
  - {until: leader of g1, among: [a, b], as: new}
  - {heal: no-rival}
  - {heal: no-commit}
  - {heal: no-catch-up}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {client: c2, at: new, do: {balance-linearizable: {account: 1}}}
limits: {timeout: 10s, start: 30s}
requirements: [new-view, catch-up]
