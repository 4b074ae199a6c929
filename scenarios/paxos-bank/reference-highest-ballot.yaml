# yaml-language-server: $schema=../../specs/scenario.schema.json
# The first leader accepts a transfer alone. The second one gets another transfer chosen for that slot, and crashes
# before anyone else learns that. The third election sees both values and must keep the one from the higher ballot.
scenario: new leader finds two values for one slot
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[old], [a, b]], drop: true}, as: split}
  - {fault: {partition: [[c1], [a, b]], drop: true}}
  - {fault: {loss: 1, only: {message: COMMIT}}, as: no-commit}
  - {fault: {loss: 1, only: {message: CATCH-UP}}, as: no-catch-up}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: leader of g1, among: [a, b], as: second, others: [voter]}
  - {client: c2, at: second, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {fault: {crash: second}}
  - {heal: split}
  - {until: {event: lead}}
  - {heal: no-commit}
  - {heal: no-catch-up}
  - {client: c2, at: voter, do: {balance-linearizable: {account: 3}}}
limits: {timeout: 10s, start: 30s}
requirements: [new-view]
