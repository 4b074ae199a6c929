# yaml-language-server: $schema=../../specs/scenario.schema.json
# Half of the messages between nodes arrive twice. A forwarded or replicated transfer must still be applied only once.
scenario: messages are duplicated
system: bank
workload: {clients: 4, operations: 100, route: any, think: {uniform: [0ms, 200ms]}}
faults:
  - {at: 0ms, duplicate: 0.5}
requirements: [tolerated-faults]
