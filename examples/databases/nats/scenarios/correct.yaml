scenario: reads from the stream's leader are linearizable while a follower is isolated
system: ../system.yaml
workload: {clients: 12, think: 40ms, duration: 20s, mix: {read: 6, write: 1}}
faults:
  - {at: 2s, for: 4s, partition: {isolate: follower}}
