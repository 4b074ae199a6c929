# yaml-language-server: $schema=../../specs/scenario.schema.json
# One in four messages between nodes is duplicated. A finished REQUEST must not be queued again, a BLOCK must not be
# appended twice, and a REPLY must not count as two.
scenario: messages are duplicated
system: mutex-ledger
seed: 11
config: {initialBalance: 10}
workload: {clients: 3, operations: 60, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}, duplicate: 0.25}
requirements: [duplicates]
