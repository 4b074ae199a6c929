# yaml-language-server: $schema=../../specs/scenario.schema.json
# The fields of a block are concatenated without separators before they are hashed.
scenario: block fields are hashed without separators
system: mutex-ledger
seed: 1
nodes: {run: {mutant: unseparated-hash}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 12, mix: {transfer: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [hash-chain/hash]}
