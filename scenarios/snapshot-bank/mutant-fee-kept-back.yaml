# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 debits 10 but sends a Transfer of 9, so 1 is lost.
scenario: transfer carries less than was debited
system: snapshot-bank
nodes: {count: 2, run: {mutant: fee-kept-back}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
expect: {fail: [money-conservation/changed-amount]}
