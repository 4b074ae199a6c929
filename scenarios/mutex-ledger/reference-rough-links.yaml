# yaml-language-server: $schema=../../specs/scenario.schema.json
# Five nodes with two clients each, ten times the usual delay, and two partitions that hold messages. Safety must hold
# under any delivery order, and every request must complete once the network heals.
scenario: long delays and partitions that hold messages
system: mutex-ledger
seed: 3
nodes: {count: 5}
config: {initialBalance: 10}
workload: {clients: 10, operations: 60, mix: {transfer: 4, balance: 1}, amount: [1, 8]}
network: {delay: {exponential: 30ms}}
faults:
  - {at: 200ms, for: 600ms, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 900ms, for: 400ms, partition: [[n1, n3, n5], [n2], [n4]]}
limits: {timeout: 2m, settle: 5m}
requirements: [tolerated-faults]
