# yaml-language-server: $schema=../../specs/scenario.schema.json
# The snapshot is complete on every node, but collect still returns a "temporarily unavailable" error.
scenario: collect fails although the snapshot is complete
system: snapshot-bank
nodes: {count: 2, run: {mutant: never-ready-to-tell}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/told]}
