system: ./system.yaml
workload: {operations: 300, clients: 4, route: any, singleWriterKeys: 100%}
faults: [{at: 0ms, delay: 300ms, only: {from: n1, to: n3}}]
