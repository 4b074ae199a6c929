# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two accounts move, and one moves back. Clients with the initial map are redirected, and a third cluster must find the
# receiver: it may abort one transfer while it learns the new owner.
scenario: clients with a stale map follow accounts that move away and back
system: paxos-bank
nodes: {count: 9}
config: {items: 30, heartbeatMs: 100, patienceMs: 500, migrationBatch: 2}
steps:
  - {until: settled}
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 3}}, expect: {result: applied}}
  - {move: {accounts: [1, 2, 3], to: g2}, expect: ok}
  - {until: settled}
  - {client: c1, at: n2, do: {transfer: {from: 1, to: 11, amount: 2}}, expect: {result: applied}, requirement: redirect}
  - {client: c2, at: n3, do: {balance-linearizable: {account: 1}}, expect: {balance: 5, version: 2}, requirement: migration-state}
  - {client: c2, do: {transfer: {from: 21, to: 2, amount: 1}}, expect: {anyOf: [{result: applied}, fail]}}
  - {until: settled}
  - {client: c2, do: {transfer: {from: 22, to: 2, amount: 1}}, expect: {result: applied}}
  - {move: {accounts: [1], to: g1}, expect: ok}
  - {client: c1, do: {transfer: {from: 1, to: 4, amount: 5}}, expect: {result: applied}}
finally: {balances: {1: 0, 3: 10, 4: 15, 11: 12, 22: 9}}
limits: {timeout: 10s, start: 30s}
requirements: [redirect, single-owner, migration-state]
