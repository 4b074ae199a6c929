# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 has 100 and sends 150, so its balance becomes negative.
scenario: balance is not checked
system: snapshot-bank
nodes: {count: 2, run: {mutant: funds-unchecked}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 150}}}
expect: {fail: [money-conservation/overdraft]}
