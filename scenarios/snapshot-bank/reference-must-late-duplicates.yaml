# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each message of n2 arrives again half a second later, after newer ones and after its snapshot has completed. A snapshot
# has to record amounts of more than 32 bits, both in a balance and in a channel.
scenario: duplicates arrive long after their originals
system: snapshot-bank
nodes: {count: 2}
config: {initialBalance: 9000000000000}
# Only copies are overtaken, and they must have no effect.
tolerates: {reordering: true}
faults:
  - {at: 0ms, duplicate: 1, by: 500ms, only: {from: n2, to: n1}}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}}, as: split}
  - {at: n1, snapshot: {snapshot: s1}, expect: ok}
  - {at: n2, send: {to: n1, amount: 5000000000001}, expect: ok}
  - {at: n2, send: {to: n1, amount: 2}, expect: ok}
  - heal: split
  - {at: n2, snapshot: {snapshot: s2}, expect: ok}
  - {at: n2, send: {to: n1, amount: 4}, expect: ok}
  - wait: 1s
  - until: settled
  - {at: n1, balance: {}, expect: {version: 3, balance: 14000000000007}, requirement: duplicates}
  - {at: n1, collect: {snapshot: s1}, expect: {balance: 9000000000000, channels.0.amount: {oneOf: [5000000000003, 5000000000007]}}, requirement: large-integers}
