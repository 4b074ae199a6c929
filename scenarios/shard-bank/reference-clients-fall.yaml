# yaml-language-server: $schema=../../specs/scenario.schema.json
# Clients crash in the middle of their transfers, and nodes crash too. A decision that reached one cluster must reach
# both. A transfer whose decision reached neither stays in doubt.
scenario: clients and nodes crash
system: shard-bank
nodes: {count: 6}
config: {items: 40, heartbeatMs: 50, patienceMs: 250, checkpointEvery: 10}
workload: {clients: 5, operations: 80, mix: {transfer: 5, balance: 1}, amount: [1, 6], think: {uniform: [0ms, 30ms]}}
network: {delay: {exponential: 2ms}}
faults:
  - {when: {message: 2PC-PREPARED, to: c1, nth: 3}, for: 10ms, crash: c1}
  - {when: {message: 2PC-PREPARED, to: c2, nth: 6}, for: 10ms, crash: c2}
  - {when: {message: 2PC-COMMIT, from: c3, nth: 3}, for: 10ms, crash: c3}
  - {when: {message: 2PC-ACK, to: c4, nth: 5}, for: 10ms, crash: c4}
  - {for: 3s, random: {every: {uniform: [50ms, 200ms]}, of: {crash: 2, loss: 2, partition: 1}, for: {uniform: [10ms, 100ms]}}}
limits: {quiet: 2s, settle: 60s, timeout: 20s, start: 30s}
requirements: [atomic-commit, locks, tolerated-faults]
