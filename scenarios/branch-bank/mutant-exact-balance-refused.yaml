# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 withdraws exactly the whole balance. That is allowed, but the branch refuses it.
scenario: withdrawal of the whole balance is refused
system: branch-bank
nodes: {run: {mutant: exact-balance-refused}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {withdraw: {amount: 100}}}
  - {until: settled}
expect: {fail: [money-conservation/refusal]}
