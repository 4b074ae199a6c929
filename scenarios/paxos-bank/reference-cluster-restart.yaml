# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every node crashes right after several transfers were acknowledged, some of them after the last checkpoint. The
# cluster must recover all of them from disk, twice in a row.
scenario: all nodes of a cluster restart
system: paxos-bank
nodes: {count: 3}
config: {items: 20, checkpointEvery: 3, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {client: c1, at: n2, do: {transfer: {from: 2, to: 3, amount: 2}}}
  - {client: c1, at: n3, do: {transfer: {from: 3, to: 4, amount: 3}}}
  - {client: c1, at: n1, do: {transfer: {from: 4, to: 5, amount: 4}}}
  - {fault: {crash: [n1, n2, n3]}, as: first}
  - {heal: first}
  - {until: leader of g1, as: second-leader}
  - {client: c1, at: second-leader, do: {balance-linearizable: {account: 5}}}
  - {client: c1, at: second-leader, do: {transfer: {from: 5, to: 6, amount: 14}}}
  - {fault: {crash: [n1, n2, n3]}, as: second}
  - {heal: second}
  - {until: leader of g1, as: third-leader}
  - {client: c1, at: third-leader, do: {balance-linearizable: {account: 6}}}
limits: {timeout: 10s, start: 30s}
requirements: [durable-votes, posts-after-restart, restored-events, replicas-agree]
