# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader keeps one of its four followers, and the network duplicates every vote and promise. Two nodes are no
# quorum, however often they are heard. The other three elect a leader and continue.
scenario: two of five nodes receive every vote three times
system: paxos-bank
nodes: {count: 5}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b, c, d]}
  - {fault: {duplicate: 1, copies: 2, only: {message: ACCEPTED}}}
  - {fault: {duplicate: 1, copies: 2, only: {message: ACK}}}
  - {fault: {partition: [[old, a, c1, c3], [b, c, d]], drop: true}}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: leader of g1, among: [b, c, d], as: new}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {client: c3, at: old, do: {balance-linearizable: {account: 3}}}
  - {wait: 1s}
limits: {timeout: 10s, start: 30s}
requirements: [chosen-by-quorum]
