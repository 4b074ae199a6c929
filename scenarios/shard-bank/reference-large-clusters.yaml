# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two clusters of five nodes each lose two nodes. The remaining three are a quorum, so reads and transfers, including
# cross-cluster ones, must succeed.
scenario: clusters of five work with two nodes down
system: shard-bank
nodes: {count: 10}
config: {items: 20, clusters: 2}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {balance: {account: 1}}, expect: {balance: 10}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}, expect: {result: applied}}
  - {client: c2, at: n7, do: {transfer: {from: 11, to: 12, amount: 11}}, expect: {result: applied}}
faults:
  - {when: {message: transfer, from: c1, nth: 1}, crash: [n4, n5, n8, n9]}
finally: {balances: {1: 8, 2: 11, 11: 0, 12: 21}}
