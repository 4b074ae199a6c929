# yaml-language-server: $schema=../../specs/scenario.schema.json
# The branch does not check the balance, so c1 withdraws more than the account holds.
scenario: balance is not checked
system: branch-bank
nodes: {run: {mutant: funds-unchecked}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {withdraw: {amount: 130}}}
  - {until: settled}
expect: {fail: [money-conservation/overdraft]}
