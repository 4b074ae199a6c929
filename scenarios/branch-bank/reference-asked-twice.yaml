# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every request of two customers is delivered twice, as if they had retried. Each must be applied once, and both copies
# must get the same reply.
scenario: requests are retried
system: branch-bank
seed: 2
config: {initialBalance: 10}
workload: {clients: 3, operations: 36, mix: {deposit: 3, withdraw: 4, query: 1}, amount: [1, 5], route: any}
network: {delay: {exponential: 5ms}}
faults:
  - {at: 0ms, duplicate: 1, only: {from: c1}}
  - {at: 0ms, duplicate: 1, only: {from: c2}}
requirements: [retry, every-copy, exactly-once]
