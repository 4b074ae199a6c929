scenario: etcd without fsync loses writes when all members lose power
system: ../system.yaml
config: {flags: --unsafe-no-fsync}
workload: {clients: 6, think: 20ms, duration: 6s}
faults:
  - {at: 3s, for: 100ms, power-loss: all}
