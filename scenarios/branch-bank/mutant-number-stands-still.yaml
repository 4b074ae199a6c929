# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 gives its first and second writes the same sequence number. The other branches ignore the second as a duplicate.
scenario: every write gets sequence number 1
system: branch-bank
nodes: {run: {mutant: number-stands-still}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {until: settled}
  - {client: c2, at: n1, do: {deposit: {amount: 20}}}
  - {until: settled}
expect: {fail: [exactly-once/everywhere, exactly-once/identity, money-conservation/balance, replica-agreement/final-balances]}
