# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each read names an account of the other cluster, or one that does not exist.
scenario: reads of foreign accounts get error 12
system: paxos-bank
nodes: {count: 2}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {at: n1, transfer: {from: 1, to: 6, amount: 1}}
  - {client: r1, at: n1, raw: {type: balance, account: "6", read: leader}, expect: {code: 12}, requirement: foreign-read}
  - {client: r1, at: n1, raw: {type: balance, account: "6", read: linearizable}, expect: {code: 12}, requirement: foreign-read}
  - {client: r1, at: n1, raw: {type: balance, account: "6", read: eventual}, expect: {code: 12}, requirement: foreign-read}
  - {client: r1, at: n1, raw: {type: balance, account: "11", read: eventual}, expect: {code: 12}, requirement: foreign-read}
  - {client: r1, at: n1, raw: {type: balance, account: "0", read: leader}, expect: {code: 12}, requirement: foreign-read}
limits: {timeout: 10s, start: 30s}
