# yaml-language-server: $schema=../../specs/scenario.schema.json
# On every node, the first block references the hash of the empty string. The nodes agree with each other, but not with
# the specification.
scenario: first block references the wrong genesis hash
system: mutex-ledger
seed: 1
nodes: {run: {mutant: genesis-differs}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 12, mix: {transfer: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [hash-chain/genesis]}
