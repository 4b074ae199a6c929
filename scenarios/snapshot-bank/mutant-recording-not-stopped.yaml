# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2's marker reaches n1 long before n3's. n1 also records what n2 sends in between, which is not part of the snapshot.
scenario: channel is still recorded after its marker
system: snapshot-bank
nodes: {count: 3, run: {mutant: recording-not-stopped}}
config: {manual: true}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 10}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c3, at: n3, do: {receive: {from: n1}}}
  - {client: c3, at: n3, do: {receive: {from: n2}}}
  - {client: c2, at: n2, do: {receive: {from: n3}}}
  - {client: c1, at: n1, do: {receive: {from: n3}}}
expect: {fail: [snapshot-consistency/channel]}
