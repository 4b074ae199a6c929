# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both clusters have voted when the client is partitioned away. Each cluster asks the other, which is also in doubt but
# replies that the transfer is aborted. Then the client commits.
scenario: in-doubt participant reports an abort
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: doubt-taken-for-abort}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 2}, for: 600ms, partition: [[c1], [n1, n2, n3, n4, n5, n6]]}
expect: {fail: [atomic-commit/decision]}
