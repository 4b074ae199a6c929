system: ./system.yaml
nodes: 1
workload: {clients: 1, operations: 3, mix: {pay: 1}, calm: all}
faults: [{when: {event: reserved, nth: 3}, for: 100ms, crash: n1}]
