# yaml-language-server: $schema=../../specs/scenario.schema.json
# The cluster has one node, so no other leader can take over. Four transfers succeed in sequence, and the fifth is never
# proposed.
scenario: leader stops proposing after four transfers
system: shard-bank
host: sim
nodes: {count: 1, run: {mutant: window-never-moves}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 5, to: 6, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 7, to: 8, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}}
expect: {fail: [progress/unanswered]}
