# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both clusters prepare a transfer, but their votes are lost, so the client aborts it. Every node must undo the change
# and release the lock: the whole balances of both accounts are then available, at any contact server.
scenario: client aborts a transfer that both clusters prepared
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: leader of g1, as: sender, others: [next-sender]}
  - {until: leader of g2, as: receiver, others: [next-receiver]}
  - {fault: {loss: 1, only: {message: 2PC-PREPARED}}, as: votes-lost}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 4, via: receiver}}, expect: fail}
  - {heal: votes-lost}
  - {client: c2, at: next-sender, do: {transfer: {from: 1, to: 2, amount: 10}}, expect: {result: applied}, requirement: acknowledgment}
  - {client: c2, at: next-receiver, do: {transfer: {from: 11, to: 12, amount: 10}}, expect: {result: applied}, requirement: acknowledgment}
finally: {balances: {1: 0, 2: 20, 11: 0, 12: 20}}
limits: {timeout: 20s, start: 30s}
requirements: [acknowledgment, atomic-commit]
