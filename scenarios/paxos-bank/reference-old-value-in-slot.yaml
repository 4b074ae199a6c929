# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader accepts a transfer that no other node hears of, and the next leader uses that slot for another one. The old
# leader receives the COMMIT but not the proposal. It must not execute the value that it has.
scenario: commit arrives for a slot that holds an older value
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: {oneWay: [[old, c1], [a, b]]}, drop: true}}
  - {fault: {loss: 1, only: {message: NEW-VIEW, to: old}}}
  - {fault: {loss: 1, only: {message: ACCEPT, to: old}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, to: old}}}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {client: c2, at: new, do: {transfer: {from: 5, to: 6, amount: 3}}}
limits: {timeout: 10s, start: 30s}
requirements: [chosen-by-quorum, one-value]
