scenario: clients pay and read while one link is slow
system: ../system.yaml
workload: {clients: 6, operations: 300, route: any}
network: {delay: {exponential: 10ms}}
faults:
  - {at: 0ms, for: 2s, delay: 100ms, only: {from: n2, to: n3}}
