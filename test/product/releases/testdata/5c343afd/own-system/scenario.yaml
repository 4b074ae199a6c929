scenario: a missing key is a read of null
system: ./system.yaml
nodes: {count: 1}
workload: {clients: 2, operations: 40}
