# yaml-language-server: $schema=../scenario.schema.json
scenario: clients submit jobs to all nodes
system: ../system.yaml
requirements: [jobs-finish]
workload: {clients: 3, operations: 20}
