scenario: replies to COMMIT are lost
system: ../system.yaml
workload: {operations: 200}
faults:
  - {at: 0ms, lose-reply: db, after: COMMIT, every: 10}
