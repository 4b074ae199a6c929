scenario: two instances serve, and a calm phase does not wait for the third
system: ./system.yaml
workload: {clients: 3, operations: 60, calm: all}
