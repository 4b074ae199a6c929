# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant votes and is then partitioned away. The coordinator times out and aborts, but it sends 2PC-COMMIT to
# the participant.
scenario: coordinator aborts but sends a commit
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
