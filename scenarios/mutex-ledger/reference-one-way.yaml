# yaml-language-server: $schema=../../specs/scenario.schema.json
# First n1 cannot reach n3, while n3 still reaches n1. Later n2 is isolated. These partitions hold messages, so they
# only add delay: a node waits longer for a REPLY and must not enter without it.
scenario: one-way partition
system: mutex-ledger
seed: 4
config: {initialBalance: 10}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 20ms, for: 80ms, partition: {oneWay: [[n1], [n3]]}}
  - {at: 200ms, for: 80ms, partition: {isolate: n2}}
requirements: [tolerated-faults]
