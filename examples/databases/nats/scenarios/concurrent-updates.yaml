# nats-server 2.9.10 accepts two updates of one revision. Version 2.12 passes.
scenario: concurrent compare-and-set in JetStream
system: ../system.yaml
workload: {clients: 9, operations: 3000, mix: {cas: 6, write: 1, read: 1}}
