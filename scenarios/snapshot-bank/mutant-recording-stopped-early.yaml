# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer of 10 is in flight from n3 to n1. n2's marker arrives first, and n1 also stops recording the channel from
# n3.
scenario: first marker stops the recording of all channels
system: snapshot-bank
nodes: {count: 3, run: {mutant: recording-stopped-early}}
config: {manual: true}
steps:
  - {client: c3, at: n3, do: {send: {to: n1, amount: 10}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c1, at: n1, do: {receive: {from: n3}}}
  - {client: c3, at: n3, do: {receive: {from: n1}}}
  - {client: c3, at: n3, do: {receive: {from: n2}}}
  - {client: c1, at: n1, do: {receive: {from: n3}}}
  - {client: c2, at: n2, do: {receive: {from: n3}}}
expect: {fail: [snapshot-consistency/closing]}
