# yaml-language-server: $schema=../../specs/scenario.schema.json
# The smallest bank with cross-cluster transfers, a short workload, and a few node and network faults. Run it with
# many seeds: it finds the bugs that a large scenario finds, in a history that is short enough to read.
scenario: a few cross-cluster transfers under random faults
system: shard-bank
seed: 1
nodes: {count: 6}
config: {items: 8, heartbeatMs: 40, patienceMs: 200, checkpointEvery: 2}
workload: {clients: 2, operations: 8, mix: {transfer: 3, balance: 1}, amount: [1, 8], route: any, think: {uniform: [0ms, 40ms]}}
network: {delay: {exponential: 8ms}, order: any}
faults:
  - {at: 0ms, loss: 0.1}
  - for: 250ms
    random:
      every: {exponential: 25ms}
      of: {crash: 6, partition: 2, loss: 1, duplicate: 1, delay: 1, pause: 2}
      for: {exponential: 15ms}
limits: {quiet: 2s, settle: 60s, timeout: 20s, start: 30s}
requirements: [atomic-commit, in-doubt, promise, tolerated-faults]
