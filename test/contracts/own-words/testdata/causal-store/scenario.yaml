system: ./system.yaml
workload: {clients: 6, operations: 150, think: 5ms}
network: {delay: {exponential: 10ms}}
faults:
  - {when: {message: update, from: n1, to: n2}, duplicate: 1, by: 60ms}
