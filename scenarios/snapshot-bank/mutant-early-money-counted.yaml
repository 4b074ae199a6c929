# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 receives 10 before it records its state. The snapshot counts that money in n1's balance and again in the channel.
scenario: transfer received before the snapshot is recorded as in flight
system: snapshot-bank
nodes: {count: 2, run: {mutant: early-money-counted}}
config: {manual: true}
steps:
  - {client: c2, at: n2, do: {send: {to: n1, amount: 10}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
expect: {fail: [snapshot-consistency/channel]}
