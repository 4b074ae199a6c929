scenario: short runs on a slow network
system: ./system.yaml
workload: {clients: 3, operations: 15}
faults:
  - {at: 0ms, for: 2s, delay: {uniform: [0ms, 100ms]}}
