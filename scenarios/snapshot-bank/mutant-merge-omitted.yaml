# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 consumes a transfer from n1, but its vector clock still has no entry for n1.
scenario: vector clock of a message is not merged
system: snapshot-bank
nodes: {count: 2, run: {mutant: merge-omitted}}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}}
expect: {fail: [vector-clock/too-little]}
