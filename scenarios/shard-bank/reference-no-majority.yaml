# yaml-language-server: $schema=../../specs/scenario.schema.json
# One cluster has no quorum for a while. It holds the sender of some transfers and the receiver of another. The clients
# may give up on these transfers, and each must be applied in all of its clusters or in none.
scenario: cluster loses its quorum
system: shard-bank
nodes: {count: 9}
config: {items: 60}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
      - {client: c2, at: n1, do: {transfer: {from: 3, to: 21, amount: 1}}}
      - {client: c3, at: n4, do: {transfer: {from: 22, to: 4, amount: 1}}}
      - {client: c4, at: n4, do: {transfer: {from: 23, to: 41, amount: 1}}, expect: {result: applied}}
faults:
  - {at: 0ms, for: 2500ms, crash: n2}
  - {at: 0ms, for: 2500ms, crash: n3}
limits: {quiet: 2s}
