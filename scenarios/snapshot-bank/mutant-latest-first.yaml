# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two transfers wait in one channel, and the node consumes the second one first.
scenario: channel is consumed last in, first out
system: snapshot-bank
nodes: {count: 2, run: {mutant: latest-first}}
config: {manual: true}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 2}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
expect: {fail: [causal-delivery/fifo]}
