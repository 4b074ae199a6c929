# yaml-language-server: $schema=../../specs/scenario.schema.json
# A contact server votes immediately, and the decision arrives before its cluster knows of the transfer. If the server
# had crashed, there would be no record of the vote.
scenario: contact server votes before its cluster has prepared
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
