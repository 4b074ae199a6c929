# yaml-language-server: $schema=../../specs/scenario.schema.json
# The proposal for the first of two transfers is lost, and the second transfer is chosen. The leader executes the second
# at once. The first is chosen later but never executed.
scenario: leader executes slots out of order
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: gaps-passed-over}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
      - {client: c2, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
faults:
  - {when: {message: ACCEPT, from: n1, to: n2, nth: 1}, loss: 1}
  - {when: {message: ACCEPT, from: n1, to: n3, nth: 1}, loss: 1}
expect: {fail: [consensus/order]}
