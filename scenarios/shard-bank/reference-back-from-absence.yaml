# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node is partitioned away while an account changes. When a client then reads the account, the node must catch up
# before it replies.
scenario: read from a node that missed a transfer
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [absent, voter]}
  - {fault: {partition: {isolate: absent}, drop: true}, as: split}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {fault: {partition: [[absent, c2], [old]], drop: true}}  # so that the leader's heartbeats do not update it first
  - {heal: split}
  - {client: c2, at: absent, do: {balance: {account: 1}}, expect: {balance: 8}, requirement: latest-read}
checks: [default, {serializability: {level: strict-serializable}}]
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [latest-read, serve-after-view]
