# yaml-language-server: $schema=../../specs/scenario.schema.json
# One cross-cluster transfer debits 1 and credits 2. The participant credits the amount that it was asked to, so the
# violation names the coordinator.
scenario: coordinator asks to prepare the wrong amount
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: other-amount-prepared}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [atomic-commit/terms, exactly-once/uninvited, money-conservation/changed-amount]}
