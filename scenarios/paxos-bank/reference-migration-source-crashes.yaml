# yaml-language-server: $schema=../../specs/scenario.schema.json
# The source's leader crashes after it has sent the first batch. The next leader finds the accounts frozen, and completes
# the migration or rolls it back.
scenario: the leader of a migration's source crashes
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500, migrationBatch: 1}
steps:
  - {until: settled}
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 3}}, expect: {result: applied}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {when: {message: MIGRATE-BATCH}, crash: old}, as: down}
  - {client: c2, do: {migrate: {accounts: [1, 2, 3], from: g1, to: g2}}, background: true}
  - {until: leader of g1, among: [a, b]}
  - {wait: 2s}
  - {heal: down}
  - {until: settled}
  - {client: c1, do: {transfer: {from: 2, to: 3, amount: 13}}, expect: {result: applied}}
finally: {balances: {1: 7, 2: 0, 3: 23}}
limits: {timeout: 10s, start: 30s}
requirements: [migration-atomic]
