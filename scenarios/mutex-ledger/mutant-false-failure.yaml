# yaml-language-server: $schema=../../specs/scenario.schema.json
# The node returns an error after it has committed the block. The client assumes that no money moved.
scenario: committed transfer is reported as failed
system: mutex-ledger
seed: 1
nodes: {run: {mutant: false-failure}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 12, mix: {transfer: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [exactly-once/ghost]}
