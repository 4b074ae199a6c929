# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator's followers accept the prepare entry and the decision, but never learn that they were chosen. The
# leader crashes after it has replied. Its successor must re-propose both unchanged.
scenario: new leader inherits a cross-cluster transfer
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: coordinator}
  - {until: leader of g2, as: participant}
  - {fault: {loss: 1, only: {message: COMMIT, from: coordinator}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, from: coordinator}}}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT, from: coordinator}}}
  - {client: c1, at: coordinator, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {fault: {crash: coordinator}}
  - {until: leader of g1, as: new}
  - {client: c2, at: new, do: {balance-linearizable: {account: 1}}}
limits: {timeout: 10s, start: 30s}
requirements: [new-view, decision]
