# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 deposits 37, but all branches apply 30. They agree with each other, and their totals are consistent.
scenario: amount loses its last digit
system: branch-bank
nodes: {run: {mutant: amount-rounded}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 37}}}
  - {until: settled}
expect: {fail: [exactly-once/uninvited, money-conservation/balance]}
