# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client crashes after both clusters have prepared its transfer and before its decision reaches either, so both are in
# doubt. Both accounts stay locked, and transfers that need them are rejected. Other transfers proceed.
scenario: client crashes between the two phases
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: leader of g1, as: sender, others: [spare-1, spare-2]}
  - {until: leader of g2, as: receiver, others: [spare-3, spare-4]}
  - {fault: {partition: [[c1, c2], [spare-1, spare-2, spare-3, spare-4]], drop: true}}  # no competing elections
  - {fault: {loss: 1, only: {message: 2PC-COMMIT, from: c1}}}
  - {fault: {when: {message: 2PC-COMMIT, from: c1}, crash: c1}}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 4, via: receiver}}}
  - {client: c2, at: sender, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {anyOf: [fail, info]}, requirement: in-doubt}
  - {client: c2, at: receiver, do: {transfer: {from: 13, to: 11, amount: 1}}, expect: {anyOf: [fail, info]}, requirement: in-doubt}
  - {client: c2, at: sender, do: {transfer: {from: 3, to: 12, amount: 1, via: receiver}}, expect: {result: applied}}
finally: {balances: {1: 10, 2: 10, 3: 9, 11: 10, 12: 11, 13: 10}}
limits: {timeout: 20s, start: 30s}
requirements: [in-doubt, locks, acknowledgment]
