# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every transfer request is delivered twice, as if the client had retried. It must be applied once.
scenario: transfer requests are retried
system: mutex-ledger
seed: 2
config: {initialBalance: 10}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 0ms, duplicate: 1, only: {message: transfer, from: c1}}
  - {at: 0ms, duplicate: 1, only: {message: transfer, from: c2}}
  - {at: 0ms, duplicate: 1, only: {message: transfer, from: c3}}
requirements: [retry]
