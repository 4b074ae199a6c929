# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 starts the snapshot on n1's marker but keeps recording that channel. The 10 that n1 sends afterward is counted in
# both n1's recorded balance and the channel.
scenario: channel of the first marker is still recorded
system: snapshot-bank
nodes: {count: 3, run: {mutant: first-channel-left-open}}
config: {manual: true}
steps:
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c3, at: n3, do: {receive: {from: n1}}}
  - {client: c3, at: n3, do: {receive: {from: n2}}}
  - {client: c2, at: n2, do: {receive: {from: n3}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c1, at: n1, do: {receive: {from: n3}}}
expect: {fail: [snapshot-consistency/channel]}
