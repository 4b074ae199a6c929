# yaml-language-server: $schema=../../specs/scenario.schema.json
# Twice, the clusters are partitioned for longer than a coordinator waits for a vote, and messages are reordered. A late
# vote must not revive a transfer that the coordinator has aborted.
scenario: clusters are partitioned from each other
system: paxos-bank
seed: 1
nodes: {count: 6}
config: {items: 8, heartbeatMs: 100, patienceMs: 250}
workload: {clients: 4, operations: 24, mix: {transfer: 1}, amount: [1, 6], think: {uniform: [0ms, 300ms]}}
network: {delay: {exponential: 5ms}, order: any, loss: 0.05}
faults:
  - {when: {message: 2PC-PREPARE, nth: 4}, for: 3100ms, partition: [[n1, n2, n3], [n4, n5, n6]]}
  - {when: {message: 2PC-ABORT, nth: 1}, for: 5s, delay: {exponential: 1s}, overtake: true, only: {message: 2PC-PREPARE}}
  - {at: 4500ms, for: 3100ms, partition: [[n1, n2, n3], [n4, n5, n6]]}
limits: {timeout: 10s, start: 30s}
requirements: [decision, locks, atomic-commit]
