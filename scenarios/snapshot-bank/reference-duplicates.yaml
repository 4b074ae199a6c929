# yaml-language-server: $schema=../../specs/scenario.schema.json
# Half of all messages between nodes are duplicated. Each transfer must be credited once, and each marker must close its
# channel once.
scenario: messages are duplicated
system: snapshot-bank
seed: 4
nodes: {count: 3}
config: {initialBalance: 40}
workload: {clients: 3, operations: 60, mix: {send: 8, snapshot: 1, collect: 1, balance: 1}, amount: [1, 30]}
network: {delay: {exponential: 3ms}, duplicate: 0.5}
requirements: [duplicates, tolerated-faults, credit]
