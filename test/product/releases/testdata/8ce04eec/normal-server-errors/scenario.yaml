scenario: the adapter knows which server errors are normal answers
system: ./system.yaml
workload: {clients: 2, operations: 120}
