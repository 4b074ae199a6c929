# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is chosen by the leader and one follower. Both crash before the follower learns that it was chosen, and
# only the follower restarts. Its vote is the only trace of the acknowledged transfer, so it must be on disk.
scenario: acceptor restarts between its vote and the commit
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
  - {fault: {crash: b}, as: down}
  - {heal: down}
  - {until: {message: init_ok, from: b}}
  - {heal: split}
  - {heal: no-commit}
  - {heal: no-catch-up}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {client: c2, at: new, do: {balance-linearizable: {account: 1}}}
limits: {timeout: 10s, start: 30s}
requirements: [durable-votes]
