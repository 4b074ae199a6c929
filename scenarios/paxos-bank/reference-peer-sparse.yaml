# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each cluster has one peer. It follows in g1 and leads g2, so each side must execute the other's entries, and act as coordinator and as
# participant for it. The peer sends its decision only once, and that is lost. The log is too short for a checkpoint, whose format is free.
scenario: clusters of two implementations
system: paxos-bank
nodes: {count: 4, n2: {run: {peer: sparse}}, n3: {run: {peer: sparse}}}
config: {items: 10, clusters: 2, checkpointEvery: 1000, heartbeatMs: 100, patienceMs: 500}
faults:
  - {at: 0ms, for: 4s, optional: true, loss: 1, only: {message: PREPARE, from: n2}}
  - {at: 0ms, for: 4s, optional: true, loss: 1, only: {message: PREPARE, from: n4}}
steps:
  - {wait: 7s}
  - {at: n2, transfer: {from: 1, to: 2, amount: 11}, expect: {result: refused}, requirement: refusal}
  - {at: n2, transfer: {from: 2, to: 1, amount: 1}, expect: {result: applied}}
  - {at: n4, transfer: {from: 6, to: 7, amount: 11}, expect: {result: refused}, requirement: refusal}
  - {at: n4, transfer: {from: 7, to: 6, amount: 1}, expect: {result: applied}}
  - {at: n1, transfer: {from: 3, to: 8, amount: 11}, expect: {result: refused}, requirement: refusal}
  - {at: n1, transfer: {from: 3, to: 8, amount: 2, tx: a}, expect: {result: applied}}
  - {at: n3, transfer: {from: 9, to: 4, amount: 11}, expect: {result: refused}, requirement: refusal}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: lost}
  - {at: n3, transfer: {from: 9, to: 4, amount: 3}, expect: {result: applied}}
  - {at: n3, transfer: {from: 10, to: 4, amount: 1}, expect: {anyOf: [{code: 14}, info]}}
  - {heal: lost}
  - {until: settled}
  - {at: n1, transfer: {from: 4, to: 10, amount: 13}, expect: {result: applied}}
finally: {balances: {1: 11, 2: 9, 3: 8, 6: 11, 7: 9, 8: 12, 9: 7}}
limits: {timeout: 10s, start: 30s}
requirements: [log-values, refusal-in-on, repeat-vote, unknown-fields]
