# yaml-language-server: $schema=../../specs/scenario.schema.json
# On every node, a new block references the second-to-last block instead of the last. Changing the last block would then
# not invalidate the block that follows it.
scenario: block references the second-to-last block
system: mutex-ledger
seed: 1
nodes: {run: {mutant: pointer-one-short}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 12, mix: {transfer: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [hash-chain/link]}
