# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer of 10 is in flight from n2 to n1 when n1 records its state. n1 records it in both incoming channels, so the
# total counts it twice.
scenario: all channels share one recording
system: snapshot-bank
nodes: {count: 3, run: {mutant: channels-summed}}
config: {manual: true}
steps:
  - {client: c2, at: n2, do: {send: {to: n1, amount: 10}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c3, at: n3, do: {receive: {from: n1}}}
  - {client: c3, at: n3, do: {receive: {from: n2}}}
  - {client: c2, at: n2, do: {receive: {from: n3}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c1, at: n1, do: {receive: {from: n3}}}
expect: {fail: [snapshot-consistency/channel]}
