# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower misses one transfer, and learns that the next ones were chosen. It must not execute them until it has
# filled the gap.
scenario: follower misses one slot and receives the next
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {loss: 1, only: {message: CATCH-UP, to: a}}}
  - {fault: {loss: 1, only: {message: ACCEPT, to: a}}, as: lost}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 5}}}
  - {heal: lost}
  - {client: c1, at: old, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {client: c1, at: old, do: {transfer: {from: 2, to: 3, amount: 12}}}
  - {client: c2, at: a, do: {balance-eventual: {account: 3}}}
limits: {timeout: 10s, start: 30s}
requirements: [slot-order]
