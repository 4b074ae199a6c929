# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader is paused while another one is elected. When it resumes, it proposes in its old ballot, and no acceptor may
# vote for it.
scenario: paused leader resumes after it has been replaced
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {pause: old}, as: paused}
  - {fault: {loss: 1, only: {message: ACCEPTED, to: old}}}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {heal: paused}
  - {wait: 1s}
limits: {timeout: 10s, start: 30s}
requirements: [promise, chosen-by-quorum, durable-votes]
