# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two snapshots complete one after the other. When the observer asks for the latest one, it gets the first.
scenario: collect without a name returns the oldest snapshot
system: snapshot-bank
nodes: {count: 2, run: {mutant: old-snapshot-told}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {until: settled}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s2}}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {}}}
expect: {fail: [snapshot-consistency/told]}
