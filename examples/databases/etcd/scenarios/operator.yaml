scenario: etcd stays linearizable while an operator moves its leader, compacts it and replaces a member
system: ../system.yaml
workload: {clients: 6, think: 100ms, duration: 10s}
faults:
  - {at: 1s, action: move-leader, on: follower}
  - {at: 2s, action: compact}
  - {at: 3s, action: defragment, on: leader}
  - {at: 4s, action: snapshot, on: follower}
  - {at: 6s, for: 1s, replace: leader}
