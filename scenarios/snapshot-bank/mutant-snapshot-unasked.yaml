# yaml-language-server: $schema=../../specs/scenario.schema.json
# The nodes take a snapshot as soon as they start. The observer requests one after n1 has transferred 10 to n2, and gets
# the state from before the transfer.
scenario: snapshot is taken before it is requested
system: snapshot-bank
nodes: {count: 2, run: {mutant: snapshot-unasked}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}}
expect: {fail: [snapshot-consistency/initiation]}
