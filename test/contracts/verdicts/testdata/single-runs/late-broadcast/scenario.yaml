system: ./system.yaml
workload: {clients: 3, operations: 60, think: 10ms}
network: {delay: {exponential: 20ms}}
