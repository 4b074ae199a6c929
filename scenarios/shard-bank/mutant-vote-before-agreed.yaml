# yaml-language-server: $schema=../../specs/scenario.schema.json
# A contact server votes at once. The decision comes before its cluster knows of the payment: had it fallen, the vote would stand nowhere.
scenario: a vote that stands nowhere
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: vote-before-agreed}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: ACCEPTED}, delay: 20ms}
expect: {fail: [atomic-commit/phases]}
