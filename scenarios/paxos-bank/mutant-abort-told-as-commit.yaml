# yaml-language-server: $schema=../../specs/scenario.schema.json
# The other cluster votes and is cut off. The coordinator has waited long enough and aborts, and the other cluster is told to
# commit.
scenario: aborted here, committed there
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: abort-told-as-commit}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {wait: 3s}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 4s, partition: [[n1, n2, n3], [n4, n5, n6]]}
expect: {fail: [atomic-commit/decision, atomic-commit/split, exactly-once/ghost, exactly-once/outcome, money-conservation/debit]}
