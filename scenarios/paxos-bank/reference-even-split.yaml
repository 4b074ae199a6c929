# yaml-language-server: $schema=../../specs/scenario.schema.json
# Half of a cluster is no quorum. While four nodes are split two and two, neither side may elect a leader or choose a
# transfer.
scenario: four nodes are split in half
system: paxos-bank
nodes: {count: 4}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b, c]}
  - {fault: {partition: [[old, a, c1], [b, c, c2]], drop: true}}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: {message: PREPARE, from: b}}
  - {client: c2, at: b, do: {transfer: {from: 3, to: 4, amount: 2}}}
limits: {timeout: 10s, start: 30s}
requirements: [elected-by-quorum]
