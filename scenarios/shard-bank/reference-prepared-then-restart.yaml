# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both clusters have voted when the sender's whole cluster restarts and the receiver's leader crashes. The next leaders
# must keep both accounts locked, and must apply the client's commit when it finally arrives.
scenario: prepared transfer survives a restart and a leader change
system: shard-bank
nodes: {count: 6}
config: {items: 20, checkpointEvery: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: leader of g1, as: sender, others: [spare-1, spare-2]}
  - {until: leader of g2, as: receiver, others: [spare-3, spare-4]}
  - {fault: {partition: [[c1], [spare-1, spare-2, spare-3, spare-4]], drop: true}}  # no competing elections
  - {fault: {partition: {oneWay: [[c1], [n1, n2, n3, n4, n5, n6]]}, only: {message: 2PC-COMMIT}}, as: decision-held}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 8, via: receiver}}, background: true}
  - {until: {message: 2PC-COMMIT, from: c1}}
  - {client: c2, at: sender, do: {transfer: {from: 3, to: 4, amount: 1}}}  # these two lead to a checkpoint
  - {client: c2, at: sender, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {fault: {crash: [n1, n2, n3, leader of g2]}, as: down}
  - {heal: down}
  - {until: leader of g1, as: next-sender}
  - {until: leader of g2, as: next-receiver}
  - {client: c2, at: next-sender, do: {transfer: {from: 1, to: 2, amount: 8}}}
  - {client: c2, at: next-receiver, do: {transfer: {from: 12, to: 11, amount: 1}}}
  - {heal: decision-held}
finally: {balances: {1: 2, 2: 10, 11: 18, 12: 10}}
limits: {timeout: 20s, start: 30s}
requirements: [durable-votes, locks]
