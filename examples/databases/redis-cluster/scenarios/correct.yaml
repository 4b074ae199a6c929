# There are no reads before the end, because a read may return a write that WAIT never confirms, and that is then lost.
scenario: Redis Cluster keeps the writes that WAIT confirmed on the replica
system: ../system.yaml
config: {wait: true}
workload: {clients: 6, think: 40ms, duration: 8s, mix: {add: 1}}
faults:
  - {at: 1s, for: 6s, partition: {isolate: leader of g2}}
