# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two clusters of one node each, so only two-phase commit is exercised. Use this as the second step for your own node,
# or the first for your own client.
scenario: two nodes
system: shard-bank
nodes: {count: 2}
config: {clusters: 2, items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 5}}, expect: refused, requirement: refusal}
  - {client: c1, at: n2, do: {transfer: {from: 11, to: 1, amount: 13}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {balance: {account: 1}}, expect: {balance: 17}}
finally: {balances: {1: 17, 2: 13, 11: 0}}
requirements: [vote, atomic-commit, refusal]
