# yaml-language-server: $schema=../../specs/scenario.schema.json
# The target prepares, but its votes are lost until the source has rolled back. The target must not serve the account in
# the meantime, and the source must not change it before the rollback.
scenario: a migration rolls back after its target has prepared
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {fault: {loss: 1, only: {message: MIGRATE-PREPARED}}, as: lost}
  - {client: c2, do: {migrate: {accounts: [1], from: g1, to: g2}}, background: true}
  - {until: {message: MIGRATE-PREPARED}}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
      - {client: c3, at: n4, do: {transfer: {from: 1, to: 11, amount: 2}}}
  - {until: settled}
  - {heal: lost}
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 3}}, expect: {result: applied}, requirement: rollback}
  - {move: {accounts: [1], to: g2}, expect: ok}
limits: {timeout: 10s, start: 30s, settle: 20s}
requirements: [rollback, freeze, migration-atomic]
