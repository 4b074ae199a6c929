# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node never increments its own vector clock entry, so all of its events have the same number.
scenario: node does not increment its own clock entry
system: snapshot-bank
nodes: {count: 2, run: {mutant: own-component-stays}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
expect: {fail: [vector-clock/own]}
