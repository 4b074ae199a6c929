# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each cluster has one peer, and the contact nodes take turns, so each side must execute and re-propose the other's entries. At the end a
# client crashes, and the peer asks for its decision. The log is too short for a checkpoint, whose format is free.
scenario: clusters of two implementations
system: shard-bank
nodes: {count: 4, n2: {run: {peer: sparse}}, n3: {run: {peer: sparse}}}
config: {items: 10, clusters: 2, checkpointEvery: 1000, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {at: n1, transfer: {from: 1, to: 2, amount: 11}, expect: {result: refused}, requirement: refusal}
  - {at: n1, transfer: {from: 2, to: 1, amount: 1}, expect: {result: applied}, requirement: refusal-in-on}
  - {at: n2, transfer: {from: 1, to: 2, amount: 12}, expect: {result: refused}, requirement: refusal}
  - {at: n2, transfer: {from: 2, to: 1, amount: 1}, expect: {result: applied}, requirement: refusal-in-on}
  - {at: n1, transfer: {from: 3, to: 8, amount: 11, via: n3}, expect: {result: refused}, requirement: refusal}
  - {at: n4, transfer: {from: 9, to: 4, amount: 11, via: n2}, expect: {result: refused}, requirement: refusal}
  - {until: settled}
  - {at: n1, transfer: {from: 3, to: 8, amount: 2, via: n3}, expect: {result: applied}}
  - {at: n4, transfer: {from: 9, to: 4, amount: 3, via: n2}, expect: {result: applied}}
  - {fault: {partition: [[c2], [n3, n4]], only: {message: 2PC-COMMIT}, drop: true}}
  - {fault: {when: {message: 2PC-ACK, to: c2}, crash: c2}}
  - {client: c2, at: n1, transfer: {from: 5, to: 10, amount: 4, via: n3}}
  - {wait: 3s}
finally: {balances: {1: 12, 2: 8, 3: 8, 4: 13, 8: 12, 9: 7}}
limits: {timeout: 10s, start: 30s}
requirements: [log-values, refusal-in-on, unknown-fields]
