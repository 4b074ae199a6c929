# yaml-language-server: $schema=../../specs/scenario.schema.json
# The first snapshot records 10 in the channel from n2 to n1. The channel is empty during the second snapshot, but n1
# does not clear the earlier recording.
scenario: channel recordings carry over to the next snapshot
system: snapshot-bank
nodes: {count: 2, run: {mutant: last-snapshot-kept}}
config: {manual: true}
steps:
  - {client: c2, at: n2, do: {send: {to: n1, amount: 10}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s2}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: observer, at: n1, do: {collect: {snapshot: s2}}}
  - {client: observer, at: n2, do: {collect: {snapshot: s2}}}
expect: {fail: [snapshot-consistency/channel]}
