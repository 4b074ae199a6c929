# yaml-language-server: $schema=../../specs/scenario.schema.json
# A payment goes from one cluster to the other. Both prepare it and decide, and it stays prepared: the decision stands
# elsewhere.
scenario: a decision that nobody finds
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: decision-under-a-new-number}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
limits: {settle: 2s}
expect: {fail: [progress/unsettled]}
