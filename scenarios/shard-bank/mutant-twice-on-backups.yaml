# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer goes from one cluster to the other. Both leaders apply it once, and their followers apply it twice.
scenario: followers apply a commit twice
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: twice-on-backups}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [exactly-once/twice, money-conservation/credit, money-conservation/debit, replica-agreement/final-balances, serializability/thin-air]}
