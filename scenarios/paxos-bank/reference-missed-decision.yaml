# yaml-language-server: $schema=../../specs/scenario.schema.json
# One of the coordinator's followers executes the prepare entry of a transfer but misses the decision, and then wins the
# election. The other node's promise must report its vote for the decision, although the candidate has already executed
# that slot.
scenario: node that missed a decision becomes leader
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {loss: 1, only: {message: 2PC-PREPARED}}, as: no-vote}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 11, amount: 4}}, background: true}
  - {until: {event: hold, node: a}}
  - {fault: {partition: [[a], [old, b]], drop: true}, as: split}
  - {fault: {loss: 1, only: {message: CATCH-UP}}, as: no-catch-up}
  - {heal: no-vote}
  - {client: c1, at: old, do: {balance-linearizable: {account: 1}}}
  - {fault: {crash: old}}
  - {fault: {loss: 1, only: {message: PREPARE, from: b}}, as: no-rival}
  - {heal: split}
  - {until: leader of g1, among: [a, b], as: new}
  - {heal: no-rival}
  - {heal: no-catch-up}
  - {client: c2, at: new, do: {balance-linearizable: {account: 1}}}
limits: {timeout: 10s, start: 30s}
requirements: [decision, catch-up]
