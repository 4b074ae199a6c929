# yaml-language-server: $schema=../../specs/scenario.schema.json
# Ten times the usual delay, two partitions that hold messages, and new snapshots that start before earlier ones finish.
# Markers of several snapshots share channels with transfers. Every cut must be consistent and complete.
scenario: concurrent snapshots under long delays and partitions
system: snapshot-bank
seed: 3
nodes: {count: 4}
config: {initialBalance: 100}
workload: {clients: 8, operations: 44, mix: {send: 8, snapshot: 3, collect: 1}, amount: [1, 40], think: {exponential: 25ms}}
network: {delay: {exponential: 30ms}}
faults:
  - {at: 20ms, for: 70ms, partition: [[n1, n2], [n3, n4]]}
  - {at: 110ms, for: 80ms, partition: {isolate: n2}}
limits: {timeout: 2m, settle: 5m}
requirements: [tolerated-faults, concurrent-snapshots, complete, progress]
