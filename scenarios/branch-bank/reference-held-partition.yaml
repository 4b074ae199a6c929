# yaml-language-server: $schema=../../specs/scenario.schema.json
# n3 is partitioned, and messages to it are held. It keeps serving customers whose writes it has. Customers that come
# from other branches wait until the partition heals. Afterward all branches must agree.
scenario: partition holds messages
system: branch-bank
seed: 4
config: {initialBalance: 10}
workload: {clients: 3, operations: 45, mix: {deposit: 3, withdraw: 4, query: 2}, amount: [1, 5], route: any}
network: {delay: {exponential: 5ms}}
faults:
  - {at: 30ms, for: 200ms, partition: [[n1, n2], [n3]]}
  - {at: 240ms, for: 60ms, partition: {oneWay: [[n1], [n2]]}}
requirements: [tolerated-faults, progress]
