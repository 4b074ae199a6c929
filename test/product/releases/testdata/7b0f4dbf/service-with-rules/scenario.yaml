scenario: a show sells out
system: ./system.yaml
workload: {clients: 3, operations: 60}
