# yaml-language-server: $schema=../../specs/scenario.schema.json
# When a node receives a block, it debits the sender in its balance table but does not credit the recipient.
scenario: received block does not credit the recipient
system: mutex-ledger
seed: 1
nodes: {run: {mutant: credit-forgotten}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [money-conservation/balance, replica-agreement/final-balances]}
