# yaml-language-server: $schema=../../specs/scenario.schema.json
# BLOCK is sent without a clock, although all other messages between nodes carry one.
scenario: BLOCK is sent without a clock
system: mutex-ledger
seed: 1
nodes: {run: {mutant: clock-left-out}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 12, mix: {transfer: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [lamport-clock/missing-clock]}
