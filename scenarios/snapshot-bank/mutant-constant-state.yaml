# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 transfers 10 to n2 before the snapshot starts. Both nodes record their initial balance, and the total is still
# correct.
scenario: snapshot records the initial balances
system: snapshot-bank
nodes: {count: 2, run: {mutant: constant-state}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/state]}
