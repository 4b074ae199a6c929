# yaml-language-server: $schema=../../specs/scenario.schema.json
# Few accounts and many migrations, so that migrations find accounts locked, transfers find them frozen, and accounts move
# several times.
scenario: accounts migrate while transfers continue
system: paxos-bank
seed: 1
nodes: {count: 9}
config: {items: 12, heartbeatMs: 100, patienceMs: 500, migrationBatch: 2}
workload: {clients: 4, operations: 60, mix: {transfer: 8, balance-linearizable: 2, migrate: 2}, amount: [1, 4], route: any}
limits: {timeout: 10s, start: 30s}
requirements: [migration-atomic, single-owner, migration-state]
