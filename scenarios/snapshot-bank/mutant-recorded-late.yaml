# yaml-language-server: $schema=../../specs/scenario.schema.json
# Nodes send their markers first and record their state later. In between, n1 sends 10 and n2 receives it, each before
# it has recorded its state.
scenario: markers are sent before the state is recorded
system: snapshot-bank
nodes: {count: 2, run: {mutant: recorded-late}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
expect: {fail: [snapshot-consistency/first-marker, snapshot-consistency/initiator, snapshot-consistency/marker]}
