# yaml-language-server: $schema=../../specs/scenario.schema.json
# A migration finds its account locked by a transfer whose votes are lost for a while. It must wait, and then move the
# balance that the transfer left.
scenario: a migration waits for a locked account
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {fault: {loss: 1, only: {message: 2PC-PREPARED}}, as: lost}
  - {client: c1, do: {transfer: {from: 1, to: 11, amount: 4}}, background: true}
  - {until: {message: 2PC-PREPARED}}
  - {client: c2, do: {migrate: {accounts: [1], from: g1, to: g2}}, background: true, expect: {anyOf: [ok, info]}, requirement: freeze}
  - {wait: 300ms}
  - {heal: lost}
finally: {anyOf: [{balances: {1: 6, 11: 14}}, {balances: {1: 10, 11: 10}}]}
limits: {timeout: 10s, start: 30s}
requirements: [freeze, migration-state]
