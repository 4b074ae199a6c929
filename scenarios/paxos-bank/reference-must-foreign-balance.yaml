# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 holds none of these accounts. It may reject a read in any way, or get the balance from the other cluster.
scenario: no balance is made up for a foreign account
system: paxos-bank
nodes: {count: 2}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500, initialBalance: 10}
steps:
  - {wait: 4s}
  - {at: n2, transfer: {from: 7, to: 6, amount: 1}, expect: {result: applied}}
  - {client: r1, at: n1, raw: {type: balance, account: "6", read: linearizable}, expect: {anyOf: [fail, {balance: 11}]}, requirement: foreign-balance}
  - {client: r1, at: n1, raw: {type: balance, account: "6", read: eventual}, expect: {anyOf: [fail, {balance: {oneOf: [10, 11]}}]}, requirement: foreign-balance}
  - {client: r1, at: n1, raw: {type: balance, account: "11", read: eventual}, expect: fail, requirement: foreign-balance}
  - {client: r1, at: n1, raw: {type: balance, account: "0", read: leader}, expect: fail, requirement: foreign-balance}
limits: {timeout: 10s, start: 30s}
