# yaml-language-server: $schema=../../specs/scenario.schema.json
# Nodes crash, including leaders, and lose unsynced writes. The network loses, duplicates and delays messages. After all
# faults have healed, every transfer must be applied in both of its clusters or in neither.
scenario: crashes, partitions and message loss combined
system: paxos-bank
seed: 1
host: sim
nodes: {count: 9}
config: {items: 30, heartbeatMs: 10, patienceMs: 50, checkpointEvery: 5}
workload: {clients: 4, operations: 80, mix: {transfer: 4, balance: 1}, amount: [1, 6], route: any, think: {uniform: [0ms, 40ms]}}
network: {delay: {exponential: 2ms}}
faults:
  - random:
      every: {uniform: [20ms, 150ms]}
      of: {crash: 3, partition: 2, loss: 3, duplicate: 2, delay: 1, pause: 1, failed-sync: 1}
      for: {uniform: [20ms, 300ms]}
  - {at: 200ms, for: 150ms, crash: leader of g1}
limits: {settle: 60s}
requirements: [tolerated-faults, failed-sync, damaged-log, durable-votes, one-value]
