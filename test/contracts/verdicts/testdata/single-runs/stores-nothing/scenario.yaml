system: ./system.yaml
workload: {operations: 60}
