# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each customer stays at its own branch, as in the first two phases of the assignment. All write concurrently, and every
# branch must reach the same balance regardless of the order in which writes arrive.
scenario: customers write concurrently at their own branches
system: branch-bank
seed: 6
nodes: {count: 4}
config: {initialBalance: 10}
workload: {clients: 4, operations: 48, mix: {deposit: 3, withdraw: 4, query: 1}, amount: [1, 5], route: own}
network: {delay: {exponential: 10ms}}
requirements: [write-id, apply-remote, replicas-agree, money-conserved]
