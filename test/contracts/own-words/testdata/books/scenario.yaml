system: ./system.yaml
workload: {clients: 4, operations: 150, route: any}
network: {delay: {exponential: 10ms}}
