# yaml-language-server: $schema=../../specs/scenario.schema.json
# One cluster has no quorum for a while. It holds the sender of some transfers and the receiver of another. The clients
# may give up on these transfers, and each must be applied in all of its clusters or in none.
scenario: cluster loses its quorum
system: shard-bank
nodes: {count: 9}
config: {items: 60, heartbeatMs: 150, patienceMs: 750}
steps:
  - {until: leader of g1, as: survivor, others: [first-follower, second-follower]}
  - {until: leader of g2, as: healthy, others: [spare-1, spare-2]}
  - {until: leader of g3, as: receiver, others: [spare-3, spare-4]}
  - {fault: {partition: [[c4], [spare-1, spare-2, spare-3, spare-4]], drop: true}}  # no competing elections
  - {fault: {crash: [first-follower, second-follower]}, as: down}
  - {client: c4, at: healthy, do: {transfer: {from: 23, to: 41, amount: 1, via: receiver}}, expect: {result: applied}}
  - {client: c1, at: survivor, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {client: c2, at: survivor, do: {transfer: {from: 3, to: 21, amount: 1, via: healthy}}, background: true}
  - {client: c3, at: healthy, do: {transfer: {from: 22, to: 4, amount: 1, via: survivor}}, background: true}
  - {until: {message: 2PC-ABORT, from: c3}}
  - {client: c5, at: survivor, do: {transfer: {from: 5, to: 6, amount: 1}}, background: true}  # it no longer leads
  - {wait: 2s}
  - {heal: down}
limits: {timeout: 20s, start: 30s}
requirements: [no-quorum, rejected-for-good, progress]
