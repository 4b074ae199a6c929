# yaml-language-server: $schema=../../specs/scenario.schema.json
# Transfers carry the vector clock, but markers do not, so a receiver cannot update its clock from a marker.
scenario: marker is sent without a vector clock
system: snapshot-bank
nodes: {count: 2, run: {mutant: clock-left-out}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
expect: {fail: [vector-clock/missing]}
