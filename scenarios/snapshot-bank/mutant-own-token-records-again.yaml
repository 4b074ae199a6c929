# yaml-language-server: $schema=../../specs/scenario.schema.json
# The node that started the snapshot records its state a second time when it receives a marker.
scenario: initiator records its state again on a marker
system: snapshot-bank
nodes: {count: 2, run: {mutant: own-token-records-again}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/once]}
