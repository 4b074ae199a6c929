# yaml-language-server: $schema=../../specs/scenario.schema.json
# An off-by-one error in a loop skips the last peer, so that node gets no marker.
scenario: last node gets no marker
system: snapshot-bank
nodes: {count: 3, run: {mutant: last-node-forgotten}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/marker]}
