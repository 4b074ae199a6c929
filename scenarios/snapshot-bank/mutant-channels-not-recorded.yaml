# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer of 10 is in flight from n2 to n1 when both record their state. The snapshot has it in no balance and no
# channel.
scenario: money in flight is not recorded
system: snapshot-bank
nodes: {count: 2, run: {mutant: channels-not-recorded}}
config: {manual: true}
steps:
  - {client: c2, at: n2, do: {send: {to: n1, amount: 10}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
expect: {fail: [snapshot-consistency/channel]}
