# yaml-language-server: $schema=../../specs/scenario.schema.json
# One follower is down, so each transfer depends on the other's disk. Crashes tear its log, and it must keep every vote that it has sent.
scenario: node restarts with a torn log
system: shard-bank
host: sim
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {until: leader of g1, as: leader, others: [a, b]}
  - {fault: {crash: b}}
  - {fault: {torn-write: a}}
  - {fault: {when: {disk: write, node: a}, crash: a, for: 100ms}}
  - {at: leader, transfer: {from: 5, to: 6, amount: 1}}
  - {wait: 2s}
  - {fault: {when: {disk: write, node: a}, crash: a, for: 100ms}}
  - {at: leader, transfer: {from: 7, to: 8, amount: 1}}
  - {wait: 2s}
  - {fault: {when: {disk: write, node: a}, crash: a, for: 100ms}}
  - {at: leader, transfer: {from: 9, to: 10, amount: 1}}
  - {wait: 2s}
  - {fault: {crash: [leader, a], for: 100ms}}
  - {wait: 3s}
  - {at: leader, transfer: {from: 11, to: 12, amount: 1}}
limits: {timeout: 10s, start: 30s}
requirements: [torn-log]
