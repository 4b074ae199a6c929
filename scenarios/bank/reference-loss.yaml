# yaml-language-server: $schema=../../specs/scenario.schema.json
# For two seconds, one in five messages between nodes is lost. Operations may time out meanwhile.
scenario: messages are lost
system: bank
workload: {clients: 4, operations: 120, route: any, think: {uniform: [0ms, 200ms]}}
faults:
  - {at: 500ms, for: 2s, loss: 0.2}
requirements: [tolerated-faults]
