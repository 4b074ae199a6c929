# yaml-language-server: $schema=../../specs/scenario.schema.json
# The vector clock is sent as a list of numbers, so a receiver cannot map its entries to nodes.
scenario: vector clock is sent as a list
system: snapshot-bank
nodes: {count: 2, run: {mutant: clock-as-list}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
expect: {fail: [protocol/malformed, vector-clock/malformed]}
