# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer of 10 is ahead of the marker in the channel from n1 to n2, but n2 consumes the marker first.
scenario: marker overtakes a transfer in its channel
system: snapshot-bank
nodes: {count: 2, run: {mutant: token-jumps-queue}}
config: {manual: true}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
expect: {fail: [causal-delivery/fifo, snapshot-consistency/channel]}
