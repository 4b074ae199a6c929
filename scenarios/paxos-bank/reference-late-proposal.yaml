# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader proposes a transfer while it is partitioned away. The proposal arrives after the others have promised a
# higher ballot and have chosen another transfer for that slot. They must not vote for it.
scenario: proposal of a deposed leader arrives late
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[old, c1], [a, b]]}, as: split}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {heal: split}
limits: {timeout: 10s, start: 30s}
requirements: [promise]
