# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two clusters of five nodes each lose two nodes, and the second its leader. The remaining three are a quorum, so reads
# and transfers, including cross-cluster ones, must succeed.
scenario: clusters of five work with two nodes down
system: shard-bank
nodes: {count: 10}
config: {items: 20, clusters: 2, heartbeatMs: 200, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {balance: {account: 1}}, expect: {balance: 10}}
  - {client: c1, at: n6, do: {transfer: {from: 13, to: 14, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: sender, others: [first-down, second-down, spare-1, spare-2]}
  - {until: leader of g2, as: old-leader, others: [third-down, receiver, spare-3, spare-4]}
  - {fault: {crash: [first-down, second-down, old-leader, third-down]}}
  - {fault: {partition: [[c1, c2], [spare-1, spare-2, spare-3, spare-4]], drop: true}}  # no competing elections
  - {client: c2, at: receiver, do: {balance: {account: 14}}, expect: {balance: 11}}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 1, via: receiver}}, expect: {result: applied}}
  - {client: c2, at: receiver, do: {transfer: {from: 11, to: 12, amount: 11}}, expect: {result: applied}}
finally: {balances: {1: 8, 2: 11, 11: 0, 12: 21}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [chosen-by-quorum, catch-up]
