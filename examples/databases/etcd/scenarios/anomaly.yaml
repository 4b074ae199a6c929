# A serializable read does not consult the other members. etcd documents that it may be stale.
scenario: serializable reads of etcd are stale in a partition
system: ../system.yaml
config: {serializable: true}
workload: {clients: 12, think: 40ms, duration: 8s, mix: {read: 6, write: 1}}
faults:
  - {at: 1s, for: 5s, partition: {isolate: leader}}
