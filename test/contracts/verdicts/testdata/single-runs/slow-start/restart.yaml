system: ./system.yaml
workload: {clients: 3, operations: 60, route: any, think: 50ms}
faults: [{at: 200ms, for: 100ms, crash: n2}]
