# yaml-language-server: $schema=../../specs/scenario.schema.json
# The receiver is credited before the coordinator has decided. If the transfer aborted now, the money would exist twice.
scenario: receiver is credited before the decision
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: credited-when-asked}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: ACCEPTED, to: n1}, delay: 20ms}
expect: {fail: [atomic-commit/phases]}
