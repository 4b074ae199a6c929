# yaml-language-server: $schema=../../specs/scenario.schema.json
# One cross-cluster transfer. The balances end up correct, but only because no contact server crashes after its
# acknowledgment.
scenario: contact server acknowledges a commit before it is chosen
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: acknowledged-before-agreed}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [atomic-commit/phases]}
