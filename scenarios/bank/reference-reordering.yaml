# yaml-language-server: $schema=../../specs/scenario.schema.json
# Messages between nodes are delayed and overtake each other, so replicas lag by different amounts.
scenario: messages are delayed and reordered
system: bank
workload: {clients: 4, operations: 100, route: any, think: {uniform: [0ms, 200ms]}}
faults:
  - {at: 0ms, reorder: 0.5, by: {uniform: [0ms, 80ms]}}
requirements: [tolerated-faults]
