# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node in turn crashes under load, and restarts from its disk. At most one node is down at a time.
scenario: each node crashes and restarts
system: bank
workload: {clients: 4, operations: 200, route: any, think: {uniform: [0ms, 250ms]}}
faults:
  - {at: 1000ms, for: 700ms, crash: n1}
  - {at: 2500ms, for: 700ms, crash: n2}
  - {at: 4000ms, for: 700ms, crash: n3}
requirements: [durable]
