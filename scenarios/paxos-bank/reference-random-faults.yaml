# yaml-language-server: $schema=../../specs/scenario.schema.json
# Random crashes, pauses, partitions and message faults, at a pace that real processes can follow. After all faults
# have healed, every transfer must be applied in both of its clusters or in neither.
scenario: transfers and reads under random faults
system: paxos-bank
seed: 1
nodes: {count: 6}
config: {items: 12, checkpointEvery: 5, heartbeatMs: 100, patienceMs: 500}
workload: {clients: 4, operations: 60, mix: {transfer: 4, balance-linearizable: 1, balance-own-writes: 1}, amount: [1, 6], route: any, think: {uniform: [0ms, 200ms]}}
faults:
  - for: 5s
    random:
      every: {uniform: [200ms, 600ms]}
      of: {crash: 2, partition: 2, loss: 2, duplicate: 2, delay: 1, pause: 1}
      for: {uniform: [200ms, 1200ms]}
limits: {timeout: 10s, start: 30s}
requirements: [tolerated-faults, serializable]
