# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer of exactly the remaining balance is refused. All totals stay correct, so only a check of refusals finds
# this.
scenario: transfer of the whole balance is refused
system: mutex-ledger
nodes: {run: {mutant: exact-balance-refused}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}}
  - {client: c1, at: n1, do: {transfer: {to: n3, amount: 6}}}
expect: {fail: [money-conservation/refusal]}
