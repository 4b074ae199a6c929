# Replication is asynchronous. An isolated primary keeps accepting writes, and drops them when it becomes a replica.
scenario: a Redis failover loses the writes of an isolated primary
system: ../system.yaml
workload: {clients: 6, think: 40ms, duration: 10s, mix: {add: 1, read: 1}}
faults:
  - {at: 3s, for: 6s, partition: {isolate: leader}}
