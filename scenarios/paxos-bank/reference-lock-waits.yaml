# yaml-language-server: $schema=../../specs/scenario.schema.json
# Transfers may wait for their locks. They must not deadlock within a cluster or between two, and one that has waited must
# see what the holder has spent. A node that rejects them at once passes too.
scenario: transfers wait for each other's locks
system: paxos-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, lockWaitMs: 100, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {fault: {delay: 40ms, only: {message: 2PC-PREPARE}}}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 2, to: 12, amount: 9}}}
      - {client: c2, at: n1, do: {transfer: {from: 2, to: 1, amount: 9}}, after: 10ms}
      - {client: c3, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, after: 10ms}
      - {client: c4, at: n1, do: {transfer: {from: 3, to: 13, amount: 1}}}
      - {client: c5, at: n2, do: {transfer: {from: 13, to: 3, amount: 2}}}
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 13, amount: 1}}, expect: {result: applied}, requirement: locks}
limits: {timeout: 10s, start: 30s}
requirements: [locks, refusal]
