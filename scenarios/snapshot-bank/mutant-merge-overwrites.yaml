# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 sends two transfers. n1 consumes the first, then sends one back while the second is still in flight. That message
# has an old value for n2's entry, so n2's own entry goes backward.
scenario: received vector clock overwrites the local one
system: snapshot-bank
nodes: {count: 2, run: {mutant: merge-overwrites}}
config: {manual: true}
steps:
  - {client: c2, at: n2, do: {send: {to: n1, amount: 1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 1}}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 1}}}
  - {client: c2, at: n2, do: {receive: {from: n1}}}
  - {client: c1, at: n1, do: {receive: {from: n2}}}
expect: {fail: [vector-clock/own]}
