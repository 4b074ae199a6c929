# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator acknowledges a transfer to the client, and crashes before the participant learns the decision.
# After its restart, it must recover the decision and send it to the participant.
scenario: coordinator restarts after it has decided
system: paxos-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, checkpointEvery: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: lost}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {fault: {crash: n1}, as: down}
  - {heal: down}
  - {until: leader of g1}
  - {heal: lost}
limits: {timeout: 10s, start: 30s}
requirements: [decision, atomic-commit]
