# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader is partitioned away and replaced without knowing it. It receives a read, and then replies to heartbeats
# that it sent before it was replaced. They do not confirm that it still leads, so it must not return its old balance.
scenario: replaced leader receives a read
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [new, voter]}
  - {fault: {partition: [[c2], [old, voter]], drop: true}}  # c2 reaches only the new leader
  - {fault: {partition: [[c3], [new, voter]], drop: true}}  # c3 reaches only the old leader
  - {fault: {partition: [[old], [new]]}, as: split}
  - {fault: {partition: {oneWay: [[voter], [old]]}}, as: replies-held}
  - {until: {message: HEARTBEAT_OK, from: voter}}
  - {fault: {partition: {oneWay: [[old], [voter]]}}, as: heartbeats-held}
  - {client: c2, at: new, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {client: c3, at: old, do: {balance: {account: 1}}, background: true}
  - {wait: 300ms}
  - {heal: replies-held}
  - {wait: 300ms}
  - {heal: split}
  - {heal: heartbeats-held}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [latest-read]
