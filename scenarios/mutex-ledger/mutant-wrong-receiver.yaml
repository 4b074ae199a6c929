# yaml-language-server: $schema=../../specs/scenario.schema.json
# All nodes apply the transfer identically and all totals are correct, but the money goes to a different account than
# the client requested.
scenario: transfer credits the wrong account
system: mutex-ledger
nodes: {run: {mutant: wrong-receiver}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
expect: {fail: [exactly-once/uninvited]}
