# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader can reach only one of its four followers, and every message arrives twice. Two nodes of five are not a
# quorum, however often they reply: they must not commit a transfer, confirm a read or elect a leader.
scenario: two nodes of five are not a quorum
system: shard-bank
network: {duplicate: 1}
nodes: {count: 5}
config: {items: 20, clusters: 1, heartbeatMs: 100, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [ally, new, fourth, fifth]}
  - {fault: {partition: [[old, ally], [new, fourth, fifth]]}, as: split}
  - {fault: {partition: [[c2], [ally, new, fourth, fifth]], drop: true}}  # c2 reaches only the old leader
  - {fault: {partition: [[c3], [old, ally]], drop: true}}
  - {fault: {partition: [[c4], [new, fourth, fifth]], drop: true}}
  - {client: c2, at: old, do: {transfer: {from: 3, to: 4, amount: 8, waitForQuorum: true}}, background: true}
  - {until: {message: ACCEPTED, from: ally}}
  - {client: c3, at: new, do: {transfer: {from: 3, to: 5, amount: 8}}, expect: {result: applied}}
  - {client: c4, at: old, do: {balance: {account: 5}}, background: true}  # c4 retries at ally, which starts an election
  - {wait: 2s}
  - {heal: split}
finally: {balances: {3: 2, 4: 10, 5: 18}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [chosen-by-quorum]
