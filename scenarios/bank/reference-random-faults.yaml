# yaml-language-server: $schema=../../specs/scenario.schema.json
# Five seconds of random crashes, pauses, partitions and message faults, at a pace that real processes can follow.
scenario: random faults
system: bank
workload: {clients: 4, operations: 160, route: any, think: {uniform: [0ms, 300ms]}}
faults:
  - at: 500ms
    for: 5s
    random:
      every: {uniform: [200ms, 600ms]}
      of: {crash: 2, partition: 3, loss: 1, duplicate: 1, delay: 1, pause: 1}
      for: {uniform: [200ms, 1200ms]}
requirements: [tolerated-faults]
