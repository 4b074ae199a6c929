# yaml-language-server: $schema=../../specs/scenario.schema.json
# A quarter of the messages between branches are lost, a quarter are duplicated, and links reorder them. Every write
# must reach every branch and be applied there once.
scenario: messages are lost, duplicated and reordered
system: branch-bank
seed: 2
config: {initialBalance: 10}
workload: {clients: 3, operations: 36, mix: {deposit: 3, withdraw: 4, query: 2}, amount: [1, 5], route: any}
network: {delay: {exponential: 5ms}, order: any, loss: 0.25, duplicate: 0.25}
requirements: [tolerated-faults, duplicates, clock-on-send, monotonic-writes]
