# yaml-language-server: $schema=../../specs/scenario.schema.json
# First all branches are isolated from each other, then only n2, and messages across the partitions are dropped. Writes
# arrive only through retransmission: only an acknowledgment proves that a branch has a write.
scenario: partition drops messages
system: branch-bank
seed: 5
config: {initialBalance: 10}
workload: {clients: 3, operations: 45, mix: {deposit: 3, withdraw: 4, query: 2}, amount: [1, 5], route: any}
network: {delay: {exponential: 5ms}}
faults:
  - {at: 20ms, for: 150ms, partition: [[n1], [n2], [n3]], drop: true}
  - {at: 250ms, for: 100ms, partition: {isolate: n2}, drop: true}
requirements: [tolerated-faults, retransmit, replicas-agree]
