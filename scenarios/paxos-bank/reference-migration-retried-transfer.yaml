# yaml-language-server: $schema=../../specs/scenario.schema.json
# The replies to a transfer are lost until both of its accounts have moved. The client's retry reaches the new owner, which
# must return the original outcome.
scenario: a transfer is retried after its accounts have moved
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {fault: {loss: 1, only: {message: transfer_ok}}, as: lost}
  - {client: c1, do: {transfer: {from: 1, to: 2, amount: 4}}, background: true, expect: {anyOf: [{result: applied}, info]}}
  - {until: {event: post}}
  - {move: {accounts: [1, 2], to: g2}, expect: ok}
  - {heal: lost}
finally: {balances: {1: 6, 2: 14}}
limits: {timeout: 10s, start: 30s}
requirements: [outcomes-move]
