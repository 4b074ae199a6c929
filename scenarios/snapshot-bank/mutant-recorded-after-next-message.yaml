# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 receives n1's marker but records its state only after it has processed the next message. Its recorded balance
# includes 10 from n3 that arrived after the marker.
scenario: state is recorded one message too late
system: snapshot-bank
nodes: {count: 3, run: {mutant: recorded-after-next-message}}
config: {manual: true}
steps:
  - {client: c3, at: n3, do: {send: {to: n2, amount: 10}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c2, at: n2, do: {receive: {from: n3}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c3, at: n3, do: {receive: {from: n1}}}
  - {client: c3, at: n3, do: {receive: {from: n2}}}
  - {client: c1, at: n1, do: {receive: {from: n3}}}
  - {client: c2, at: n2, do: {receive: {from: n3}}}
expect: {fail: [snapshot-consistency/channel, snapshot-consistency/first-marker]}
