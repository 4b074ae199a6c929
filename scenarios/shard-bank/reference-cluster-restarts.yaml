# yaml-language-server: $schema=../../specs/scenario.schema.json
# All nodes of a cluster crash at once, and again a few transfers later. Each must recover its checkpoint and the log
# after it, and must keep what it writes after a recovery.
scenario: whole cluster restarts twice
system: shard-bank
nodes: {count: 3}
config: {items: 20, checkpointEvery: 3}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 2, to: 3, amount: 2}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 4, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 4, to: 5, amount: 4}}, expect: {result: applied}}
  - {fault: {crash: [n1, n2, n3]}, as: first}
  - {heal: first}
  - {until: leader of g1, as: second-leader}
  - {client: c1, at: second-leader, do: {transfer: {from: 5, to: 6, amount: 14}}, expect: {result: applied}, requirement: durable-votes}
  - {fault: {crash: [n1, n2, n3]}, as: second}
  - {heal: second}
  - {until: leader of g1, as: third-leader}
  - {client: c1, at: third-leader, do: {balance: {account: 6}}, expect: {balance: 24}, requirement: durable-votes}
finally: {balances: {1: 9, 2: 9, 3: 9, 4: 9, 5: 0, 6: 24}}
limits: {timeout: 20s, start: 30s}
requirements: [durable-votes, posts-after-restart, restored-events]
