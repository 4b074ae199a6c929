# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant is partitioned away, and the coordinator's leader releases its account without logging a decision.
# When the vote arrives, it commits.
scenario: coordinator aborts outside the log, then commits
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: given-up-past-the-log}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {wait: 3s}
faults:
  - {when: {message: 2PC-PREPARE, nth: 1}, for: 4s, partition: [[n1, n2, n3], [n4, n5, n6]]}
expect: {fail: [atomic-commit/reversal, exactly-once/ghost]}
