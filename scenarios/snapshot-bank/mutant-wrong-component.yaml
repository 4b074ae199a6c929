# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 counts its own events in n1's entry of the vector clock.
scenario: node increments another node's clock entry
system: snapshot-bank
nodes: {count: 2, run: {mutant: wrong-component}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
  - {until: settled}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 10}}}
expect: {fail: [vector-clock/own, vector-clock/too-much]}
