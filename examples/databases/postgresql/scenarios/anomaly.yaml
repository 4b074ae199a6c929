# PostgreSQL's REPEATABLE READ is snapshot isolation. It passes with consistencyModels: [snapshot-isolation].
scenario: PostgreSQL at REPEATABLE READ allows write skew
system: ../system.yaml
config: {isolation: REPEATABLE READ}
workload: {clients: 8, operations: 2000}
