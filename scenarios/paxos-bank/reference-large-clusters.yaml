# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two clusters of five nodes each lose two nodes. The remaining three are a quorum, so reads and transfers, including
# cross-cluster ones, must succeed.
scenario: clusters of five work with two nodes down
system: paxos-bank
nodes: {count: 10}
config: {items: 20, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {balance-linearizable: {account: 1}}, expect: {balance: 10}}
  - {until: leader of g1, as: first, others: [a, b]}
  - {until: leader of g2, as: second, others: [c, d]}
  - {fault: {crash: [a, b, c, d]}}
  - {client: c1, at: first, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {client: c1, at: first, do: {transfer: {from: 1, to: 11, amount: 1}}, expect: {result: applied}}
  - {client: c2, at: second, do: {balance-linearizable: {account: 11}}, expect: {balance: 11}}
  - {client: c2, at: second, do: {transfer: {from: 11, to: 12, amount: 11}}, expect: {result: applied}}
finally: {balances: {1: 8, 2: 11, 11: 0, 12: 21}}
limits: {timeout: 10s, start: 30s}
requirements: [chosen-by-quorum]
