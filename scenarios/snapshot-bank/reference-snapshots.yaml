# yaml-language-server: $schema=../../specs/scenario.schema.json
# Five nodes continuously send each other money while clients start snapshots at different nodes. Every cut must be
# consistent and account for all money.
scenario: repeated snapshots during transfers
system: snapshot-bank
seed: 1
nodes: {count: 5}
config: {initialBalance: 100}
workload: {clients: 5, operations: 100, mix: {send: 10, balance: 1, snapshot: 2, collect: 2}, amount: [1, 40]}
network: {delay: {exponential: 3ms}}
requirements: [consistent-cut, money-conserved, vector-clocks]
