# yaml-language-server: $schema=../../specs/scenario.schema.json
# The target's acknowledgments are lost, so the source may repeat its commit after the target has changed the account.
# The repetition must have no effect.
scenario: the commit of a migration is repeated
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {fault: {loss: 1, only: {message: MIGRATE-ACK}}, as: lost}
  - {move: {accounts: [1], to: g2}, expect: ok}
  - {client: c1, do: {transfer: {from: 1, to: 11, amount: 4}}, expect: {result: applied}}
  - {wait: 1500ms}
  - {heal: lost}
finally: {balances: {1: 6, 11: 14}}
limits: {timeout: 10s, start: 30s}
requirements: [migration-commit]
