# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 has 100 and refuses to send 100, although a balance equal to the amount is sufficient.
scenario: transfer of the whole balance is refused
system: snapshot-bank
nodes: {count: 2, run: {mutant: exact-balance-refused}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 100}}}
expect: {fail: [money-conservation/refusal]}
