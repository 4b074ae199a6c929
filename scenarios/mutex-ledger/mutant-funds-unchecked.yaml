# yaml-language-server: $schema=../../specs/scenario.schema.json
# The node does not check that the balance covers the amount.
scenario: balance is not checked
system: mutex-ledger
nodes: {run: {mutant: funds-unchecked}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 11}}}
expect: {fail: [money-conservation/overdraft]}
