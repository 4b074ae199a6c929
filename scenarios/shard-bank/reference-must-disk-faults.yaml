# yaml-language-server: $schema=../../specs/scenario.schema.json
# One follower is down, so each transfer depends on the other's disk. Its syncs fail, and then it is full. After
# each fault the follower restarts, and must still have every vote that it has sent.
scenario: failed syncs and a full disk
system: shard-bank
host: sim
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {until: leader of g1, as: leader, others: [a, b]}
  - {fault: {crash: b}}
  - {fault: {failed-sync: a, for: 50ms}}
  - {at: leader, transfer: {from: 1, to: 2, amount: 1}}
  - {fault: {crash: a, for: 100ms}}
  - {wait: 3s}
  - {fault: {disk-full: a, for: 50ms}}
  - {at: leader, transfer: {from: 3, to: 4, amount: 1}}
  - {fault: {crash: a, for: 100ms}}
  - {wait: 3s}
  - {fault: {crash: [leader, a], for: 100ms}}
  - {wait: 3s}
  - {at: leader, transfer: {from: 11, to: 12, amount: 1}}
limits: {timeout: 10s, start: 30s}
requirements: [failed-sync, full-disk, durable-votes]
