# yaml-language-server: $schema=../../specs/scenario.schema.json
# One payment between clusters. The participant credits what it was asked to, and it is the coordinator that is named.
scenario: one is debited and two are credited
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: other-amount-prepared}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [atomic-commit/terms, exactly-once/uninvited, money-conservation/changed-amount]}
