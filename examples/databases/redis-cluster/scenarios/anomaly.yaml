# An isolated primary accepts writes until cluster-node-timeout has passed, and drops them when it becomes a replica.
scenario: a Redis Cluster failover loses the writes of an isolated primary
system: ../system.yaml
workload: {clients: 6, think: 40ms, duration: 8s, mix: {add: 1}}
faults:
  - {at: 1s, for: 6s, partition: {isolate: leader of g2}}
