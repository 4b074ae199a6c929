scenario: guests join and leave at three nodes
system: ../system.yaml
workload: {clients: 3, operations: 60}
network: {delay: {exponential: 5ms}}
