scenario: etcd stays linearizable when its leader is isolated, killed and paused
system: ../system.yaml
workload: {clients: 9, think: 40ms, duration: 14s}
faults:
  - {at: 1s, for: 3s, partition: {isolate: leader}}
  - {at: 6s, for: 2s, crash: leader}
  - {at: 10s, for: 2s, pause: leader}
