# yaml-language-server: $schema=../../specs/scenario.schema.json
# Twice, the clusters are partitioned for longer than a coordinator waits for a vote, and messages are reordered. A late
# vote must not revive a transfer that the coordinator has aborted.
scenario: clusters are partitioned from each other
system: paxos-bank
seed: 1
nodes: {count: 6}
config: {items: 8, heartbeatMs: 20, patienceMs: 50}
workload: {clients: 4, operations: 36, mix: {transfer: 1}, amount: [1, 6], think: {uniform: [0ms, 60ms]}}
network: {delay: {exponential: 5ms}, order: any, loss: 0.05}
faults:
  - {at: 50ms, for: 620ms, partition: [[n1, n2, n3], [n4, n5, n6]]}
  - {at: 700ms, for: 1s, delay: {exponential: 200ms}, overtake: true, only: {message: 2PC-PREPARE}}
  - {at: 750ms, for: 620ms, partition: [[n1, n2, n3], [n4, n5, n6]]}
