# yaml-language-server: $schema=../../specs/scenario.schema.json
# Three clients send random transfers and reads to random nodes. There are no faults.
scenario: random operations, no faults
system: bank
workload: {clients: 3, operations: 90, route: any, think: {uniform: [0ms, 200ms]}}
requirements: [within-limits, json-messages, well-formed, reply-id, one-answer, true-envelope, true-evidence, progress]
