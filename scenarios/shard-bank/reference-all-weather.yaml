# yaml-language-server: $schema=../../specs/scenario.schema.json
# Nodes crash, including leaders, and in simulation they lose unsynced writes. The network loses, duplicates and delays
# messages. After all faults have healed, every transfer must be applied in both of its clusters or in neither.
scenario: crashes, partitions and message loss combined
system: shard-bank
seed: 1
nodes: {count: 9}
config: {items: 30, heartbeatMs: 60, patienceMs: 300, checkpointEvery: 5}
workload: {clients: 4, operations: 80, mix: {transfer: 4, balance: 1}, amount: [1, 6], route: any, think: {uniform: [0ms, 40ms]}}
network: {delay: {exponential: 2ms}}
faults:
  - for: 3s
    random:
      every: {uniform: [50ms, 300ms]}
      of: {crash: 3, partition: 2, loss: 3, duplicate: 2, delay: 1, pause: 1}
      for: {uniform: [20ms, 300ms]}
  - {when: {event: post, nth: 30}, for: 150ms, crash: leader of g1}
limits: {quiet: 2s, settle: 60s, timeout: 20s, start: 30s}
requirements: [tolerated-faults, one-value]
