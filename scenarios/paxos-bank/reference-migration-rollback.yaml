# yaml-language-server: $schema=../../specs/scenario.schema.json
# The clusters are partitioned once the target has staged a batch. The source must roll back and serve the accounts again.
# When the partition heals, the target must discard its copies, and a second migration must move the new balances.
scenario: a partition makes a migration roll back
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500, migrationBatch: 1}
steps:
  - {until: settled}
  - {fault: {when: {event: stage}, partition: [[n1, n2, n3], [n4, n5, n6]], drop: true}, as: split}
  - {client: c2, do: {migrate: {accounts: [1, 2], from: g1, to: g2, tx: m1}}, background: true}
  - {until: {event: rollback}}
  - {client: c2, do: {migrate: {accounts: [1, 2], from: g1, to: g2, tx: m1}}, expect: fail, requirement: migration-retry}
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 3}}, expect: {result: applied}, requirement: rollback}
  - {heal: split}
  - {until: settled}
  - {move: {accounts: [1], to: g2}, expect: ok}
finally: {balances: {1: 7, 2: 13}}
limits: {timeout: 10s, start: 30s, settle: 20s}
requirements: [rollback, migration-aborted, migration-retry]
