# By default, JetStream acknowledges a write at once and syncs it up to two minutes later.
scenario: JetStream loses acknowledged writes when all members lose power
system: ../system.yaml
workload: {clients: 6, think: 20ms, duration: 4s, mix: {read: 1, write: 1}}
faults:
  - {at: 3s, for: 100ms, power-loss: all}
