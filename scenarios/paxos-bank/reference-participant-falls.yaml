# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant's leader crashes after it has voted and before it learns the decision. The next leader must keep the
# account locked, ask for the decision, and apply it.
scenario: participant's leader crashes while it is prepared
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: coordinator}
  - {until: leader of g2, as: participant}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: lost}
  - {client: c1, at: coordinator, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {fault: {crash: participant}}
  - {until: leader of g2, as: new}
  - {client: c2, at: new, do: {balance-linearizable: {account: 11}}, background: true}
  - {client: c3, at: new, do: {transfer: {from: 11, to: 12, amount: 3}}}
  - {heal: lost}
limits: {timeout: 10s, start: 30s}
requirements: [vote, repeat-vote, atomic-commit]
