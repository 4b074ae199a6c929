# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every client request is delivered twice, as if the client had retried. Money must be sent once, and each snapshot
# started once.
scenario: send and snapshot requests are retried
system: snapshot-bank
seed: 2
nodes: {count: 3}
config: {initialBalance: 40}
workload: {clients: 3, operations: 60, mix: {send: 8, snapshot: 1, collect: 1}, amount: [1, 30]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 0ms, duplicate: 1, only: {from: c1}}
  - {at: 0ms, duplicate: 1, only: {from: c2}}
  - {at: 0ms, duplicate: 1, only: {from: c3}}
requirements: [retry, debit]
