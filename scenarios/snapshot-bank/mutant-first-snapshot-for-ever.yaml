# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 transfers 10 to n2 between two snapshots. When the observer collects the second snapshot, it gets the data of the
# first.
scenario: collect always returns the first snapshot's data
system: snapshot-bank
nodes: {count: 2, run: {mutant: first-snapshot-for-ever}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s2}}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s2}}}
expect: {fail: [snapshot-consistency/told]}
