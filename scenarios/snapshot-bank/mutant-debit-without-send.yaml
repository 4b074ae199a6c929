# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 debits 10 from its account but sends no Transfer message.
scenario: transfer is debited but never sent
system: snapshot-bank
nodes: {count: 2, run: {mutant: debit-without-send}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: c1, at: n1, do: balance}
expect: {fail: [money-conservation/debit]}
