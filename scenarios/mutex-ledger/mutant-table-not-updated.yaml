# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node appends a received block to its chain but does not update its balance table.
scenario: received block does not update the balance table
system: mutex-ledger
seed: 1
nodes: {run: {mutant: table-not-updated}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [money-conservation/balance, replica-agreement/final-balances]}
