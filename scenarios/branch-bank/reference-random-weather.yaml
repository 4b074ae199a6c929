# yaml-language-server: $schema=../../specs/scenario.schema.json
# Forty faults per second, chosen by the seed: partitions, delays, lost and duplicated messages, and node pauses.
scenario: random faults
system: branch-bank
seed: 5
nodes: {count: 4}
config: {initialBalance: 10}
workload: {clients: 4, operations: 60, mix: {deposit: 3, withdraw: 4, query: 2}, amount: [1, 5], think: {exponential: 20ms}, route: any}
network: {delay: {exponential: 3ms}}
faults:
  - {random: {rate: 40/s, of: {partition: 3, delay: 1, pause: 1, duplicate: 1, loss: 1}, for: {uniform: [5ms, 60ms]}}}
requirements: [tolerated-faults, progress]
