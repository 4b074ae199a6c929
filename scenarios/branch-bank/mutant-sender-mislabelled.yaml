# yaml-language-server: $schema=../../specs/scenario.schema.json
# A branch records a received write under its own ID instead of the sender's. The balances are correct, but the write
# sets no longer identify the writes behind them.
scenario: remote write is recorded under the receiver's ID
system: branch-bank
nodes: {run: {mutant: sender-mislabelled}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {until: settled}
expect: {fail: [exactly-once/identity, replica-agreement/missing-writes]}
