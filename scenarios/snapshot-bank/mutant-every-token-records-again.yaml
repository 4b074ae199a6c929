# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node records its state on every marker instead of only on the first.
scenario: every marker records the state again
system: snapshot-bank
nodes: {count: 3, run: {mutant: every-token-records-again}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/once]}
