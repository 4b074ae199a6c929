# yaml-language-server: $schema=../../specs/scenario.schema.json
# The proposal for the first of two transfers is lost, and the leader crashes. The second transfer has been accepted.
# The next leader fills the slot before it and continues.
scenario: new leader fills the gap left by a lost proposal
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[c1], [a, b]], drop: true}, as: no-retry}
  - {fault: {loss: 1, only: {message: ACCEPT}}, as: lost}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: {message: ACCEPT, nth: 2}}
  - {heal: lost}
  - {fault: {when: {message: ACCEPTED}, crash: old}, as: down}
  - {client: c2, at: old, do: {transfer: {from: 3, to: 4, amount: 1}}, background: true}
  - {until: leader of g1, among: [a, b]}
  - {heal: down}
  - {until: settled}
  - {heal: no-retry}
  - {client: c3, at: a, do: {transfer: {from: 5, to: 6, amount: 1}}, expect: {result: applied}}
finally: {balances: {5: 9, 6: 11}}
limits: {timeout: 10s, start: 30s}
requirements: [no-ops]
