# yaml-language-server: $schema=../../specs/scenario.schema.json
# One payment between clusters. All ends well, but only because no contact server fell when it had acknowledged.
scenario: a commit is acknowledged at once
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: acknowledged-before-agreed}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [atomic-commit/phases]}
