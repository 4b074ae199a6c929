scenario: an unmodified server
system: ./system.yaml
workload: {clients: 3, operations: 150}
