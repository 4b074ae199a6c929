scenario: concurrent transfers at SERIALIZABLE
system: ../system.yaml
workload: {operations: 200}
# PostgreSQL takes a second to detect a deadlock, and a request may wait behind several.
limits: {timeout: 30s}
