# yaml-language-server: $schema=../../specs/scenario.schema.json
# Four partition shapes in turn: a ring in which each node reaches only its neighbors, two halves connected only by n3,
# a random majority that includes n1, and a random minority that includes n4. Messages are held, and safety must hold.
scenario: ring, bridge, majority and minority partitions
system: mutex-ledger
seed: 9
nodes: {count: 5}
config: {initialBalance: 10}
workload: {clients: 5, operations: 50, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 20ms, for: 60ms, partition: {ring: true}}
  - {at: 120ms, for: 60ms, partition: {bridge: n3}}
  - {at: 220ms, for: 60ms, partition: {majority: n1}}
  - {at: 320ms, for: 60ms, partition: {minority: n4}}
requirements: [tolerated-faults]
