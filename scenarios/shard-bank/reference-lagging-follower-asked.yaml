# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both clusters have voted and ask each other for the decision, which is delayed. One follower in each has missed the
# transfer. It does not speak for its cluster, so it must not report the transfer as aborted.
scenario: follower that missed a transfer is asked for its decision
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: leader of g1, as: sender, others: [sender-voter, sender-absent]}
  - {until: leader of g2, as: receiver, others: [receiver-voter, receiver-absent]}
  - {fault: {partition: [[sender-absent], [sender, sender-voter]]}, as: first-split}
  - {fault: {partition: [[receiver-absent], [receiver, receiver-voter]]}, as: second-split}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT, from: c1}}, as: decision-lost}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 4, via: receiver}}, background: true}
  - {until: {message: 2PC-ASK}}
  - {wait: 1s}
  - {heal: decision-lost}
  - {heal: first-split}
  - {heal: second-split}
limits: {timeout: 20s, start: 30s}
requirements: [pass-on-decision, abort-unknown]
