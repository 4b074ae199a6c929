# yaml-language-server: $schema=../../specs/scenario.schema.json
# The next node enters on RELEASE and extends a chain that lacks the last block. Two blocks get the same height.
scenario: RELEASE is sent before BLOCK
system: mutex-ledger
seed: 1
nodes: {run: {mutant: release-before-block}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [exactly-once/everywhere, mutual-exclusion/outside, replica-agreement/fork]}
