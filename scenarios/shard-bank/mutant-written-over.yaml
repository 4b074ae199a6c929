# yaml-language-server: $schema=../../specs/scenario.schema.json
# A local transfer credits the receiver while the client of a cross-cluster transfer is partitioned from all nodes. That
# client then commits, and the commit uses the account's old balance.
scenario: commit overwrites a concurrent update
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: written-over}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
      - {client: c2, at: n4, after: 300ms, do: {transfer: {from: 12, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 2}, for: 600ms, partition: [[c1], [n1, n2, n3, n4, n5, n6]]}
expect: {fail: [lock-safety/exclusive, money-conservation/balance, serializability/duplicate-version, serializability/thin-air]}
