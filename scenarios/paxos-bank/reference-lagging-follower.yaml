# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower is partitioned away while a transfer is applied. It must not answer from its own replica when the client
# has written or read a later version, or when the read is linearizable.
scenario: follower that missed a transfer receives reads
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[a], [old, b]], drop: true}}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c2, at: old, do: {balance-own-writes: {account: 2}}}
  - together:
      - {client: c1, at: a, do: {balance-own-writes: {account: 1}}}
      - {client: c2, at: a, do: {balance-own-writes: {account: 2}}}
      - {client: c3, at: a, do: {balance-linearizable: {account: 1}}}
checks: [default, read-your-writes]
limits: {timeout: 10s, start: 30s}
requirements: [own-writes-read, linearizable-read]
