# yaml-language-server: $schema=../../specs/scenario.schema.json
# A REPLY carries the request's stamp as its clock. That value is lower than the sender's previous clock, and the
# requester learns nothing about the sender's clock from it.
scenario: REPLY carries the request's stamp as its clock
system: mutex-ledger
seed: 1
nodes: {run: {mutant: reply-echoes-stamp}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [lamport-clock/program-order, lamport-clock/receive]}
