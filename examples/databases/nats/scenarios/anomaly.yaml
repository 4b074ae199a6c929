# Any replica may answer a direct get from its own state. NATS documents that it may be stale.
scenario: direct gets of NATS are stale while a follower is isolated
system: ../system.yaml
config: {direct: true}
workload: {clients: 12, think: 40ms, duration: 7s, mix: {read: 6, write: 1}}
faults:
  - {at: 2s, for: 4s, partition: {isolate: follower}}
