# yaml-language-server: $schema=../../specs/scenario.schema.json
# The node checks the balance when the request arrives, not inside the critical section. Two clients of n1 each transfer
# 6 of its 10 at the same time, and both pass the check before the first transfer is applied.
scenario: balance is checked before the critical section
system: mutex-ledger
nodes: {run: {mutant: funds-checked-early}}
config: {initialBalance: 10}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 6}}}
      - {client: c2, at: n1, do: {transfer: {to: n3, amount: 6}}}
expect: {fail: [money-conservation/overdraft]}
