# yaml-language-server: $schema=../../specs/scenario.schema.json
# The smallest bank with cross-cluster transfers, a short workload, and a few faults of every kind. Run it with many
# seeds: it finds the bugs that a large scenario finds, in a history that is short enough to read.
scenario: a few cross-cluster transfers under random faults
system: paxos-bank
seed: 1
host: sim
nodes: {count: 6}
config: {items: 8, heartbeatMs: 10, patienceMs: 100, checkpointEvery: 2}
workload: {clients: 2, operations: 8, mix: {transfer: 3, balance: 1}, amount: [1, 8], route: any, think: {uniform: [0ms, 40ms]}}
network: {delay: {exponential: 8ms}, order: any, loss: 0.1}
faults:
  - for: 250ms
    random:
      every: {exponential: 25ms}
      of: {crash: 6, partition: 2, loss: 1, duplicate: 1, delay: 1, pause: 2, failed-sync: 1}
      for: {exponential: 15ms}
limits: {settle: 60s}
requirements: [atomic-commit, locks, repeat-vote, tolerated-faults]
