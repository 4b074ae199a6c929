# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 sends 10 after the snapshot is complete. Its reply to collect has its current balance instead of the recorded one.
scenario: collect returns the current balance
system: snapshot-bank
nodes: {count: 2, run: {mutant: live-state-told}}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {until: settled}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/told]}
