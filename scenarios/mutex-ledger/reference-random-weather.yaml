# yaml-language-server: $schema=../../specs/scenario.schema.json
# Forty faults per second, chosen by the seed: partitions of every shape, delays, duplicates and node pauses. None of
# them loses a message, so every request must eventually complete.
scenario: random faults
system: mutex-ledger
seed: 5
nodes: {count: 4}
config: {initialBalance: 10}
workload: {clients: 4, operations: 60, mix: {transfer: 3, balance: 1}, amount: [1, 6], think: {exponential: 20ms}}
network: {delay: {exponential: 3ms}}
faults:
  - {random: {rate: 40/s, of: {partition: 3, delay: 1, pause: 1, duplicate: 1}, for: {uniform: [5ms, 60ms]}}}
requirements: [tolerated-faults]
