# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant is partitioned away until the coordinator times out. The vote arrives while the decision to abort is
# still being replicated, and the coordinator then proposes to commit.
scenario: leader proposes two decisions in one ballot
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: decided-twice}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {wait: 1s}
faults:
  - {when: {message: 2PC-PREPARE, nth: 1}, for: 3020ms, partition: [[n1, n2, n3], [n4, n5, n6]]}
  - {when: {message: ACCEPT, from: n1, to: n2, nth: 2}, loss: 1}
  - {when: {message: ACCEPT, from: n1, to: n3, nth: 2}, loss: 1}
expect: {fail: [consensus/value]}
