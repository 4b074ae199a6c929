# yaml-language-server: $schema=../../specs/scenario.schema.json
# The smallest bank in which accounts can move, a short workload, and a few faults of every kind. Run it with many seeds.
scenario: a few migrations and transfers under random faults
system: paxos-bank
seed: 1
host: sim
nodes: {count: 6}
config: {items: 4, heartbeatMs: 10, patienceMs: 60, checkpointEvery: 2, migrationBatch: 1}
workload: {clients: 2, operations: 10, mix: {transfer: 3, migrate: 2}, amount: [1, 4], route: any, think: {uniform: [0ms, 40ms]}}
network: {delay: {exponential: 4ms}, order: any, loss: 0.05}
faults:
  - for: 400ms
    random:
      every: {exponential: 40ms}
      of: {crash: 6, partition: 2, loss: 1, duplicate: 1, delay: 1, pause: 2, failed-sync: 1}
      for: {exponential: 25ms}
limits: {settle: 60s}
requirements: [migration-atomic, single-owner, migration-state]
