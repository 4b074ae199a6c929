# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant crashes after it has voted and before it learns the decision, twice: with and without a checkpoint in
# between. It must recover the prepared transfer and its lock, and apply the transfer once the decision arrives.
scenario: participant restarts while it is prepared
system: paxos-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, checkpointEvery: 3, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: lost}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {fault: {crash: n2}, as: first}
  - {heal: first}
  - {until: leader of g2}
  - {client: c2, at: n2, do: {transfer: {from: 11, to: 12, amount: 3}}}
  - {client: c2, at: n2, do: {transfer: {from: 13, to: 14, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {from: 15, to: 16, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {from: 17, to: 18, amount: 1}}}
  - {fault: {crash: n2}, as: second}
  - {heal: second}
  - {until: leader of g2}
  - {client: c2, at: n2, do: {transfer: {from: 11, to: 12, amount: 3}}}
  - {heal: lost}
limits: {timeout: 10s, start: 30s}
requirements: [participant-decision, posts-after-restart, locks]
