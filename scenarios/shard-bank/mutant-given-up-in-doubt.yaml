# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both clusters have voted when the client is partitioned away. They time out and abort. Then the client commits.
scenario: in-doubt participants abort on their own
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: given-up-in-doubt}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 2}, for: 600ms, partition: [[c1], [n1, n2, n3, n4, n5, n6]]}
expect: {fail: [atomic-commit/unilateral]}
