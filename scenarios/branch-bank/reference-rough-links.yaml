# yaml-language-server: $schema=../../specs/scenario.schema.json
# Six customers move between four branches while messages are lost, duplicated, delayed and reordered. There are also
# two partitions: the first holds messages and the second drops them.
scenario: all network faults combined
system: branch-bank
seed: 3
nodes: {count: 4}
config: {initialBalance: 10}
workload: {clients: 6, operations: 48, mix: {deposit: 3, withdraw: 4, query: 3}, amount: [1, 5], route: any}
network: {delay: {exponential: 10ms}, order: any, loss: 0.1, duplicate: 0.1}
faults:
  - {at: 40ms, for: 150ms, partition: [[n1, n2], [n3, n4]]}
  - {at: 250ms, for: 150ms, partition: [[n1], [n2, n3, n4]], drop: true}
requirements: [tolerated-faults, causal-order]
