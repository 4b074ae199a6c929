# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every transfer request is delivered twice, as if the client had retried. The node applies it twice.
scenario: retried transfer is applied twice
system: mutex-ledger
seed: 1
nodes: {run: {mutant: retry-applied-again}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 12, mix: {transfer: 1}, amount: [1, 3]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 0ms, duplicate: 1, only: {message: transfer, from: c1}}
  - {at: 0ms, duplicate: 1, only: {message: transfer, from: c2}}
  - {at: 0ms, duplicate: 1, only: {message: transfer, from: c3}}
expect: {fail: [exactly-once/twice]}
