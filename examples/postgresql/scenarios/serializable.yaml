scenario: concurrent transfers at SERIALIZABLE
system: ../system.yaml
workload: {operations: 200}
