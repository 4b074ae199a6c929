# yaml-language-server: $schema=../../specs/scenario.schema.json
# One message in twenty is reordered, so a RELEASE can overtake its BLOCK and a REPLY can overtake an earlier REQUEST.
# Lamport's algorithm requires FIFO links. Without them the ledger forks.
scenario: links reorder messages
system: mutex-ledger
seed: 2
host: sim
config: {initialBalance: 10}
workload: {clients: 3, operations: 60, mix: {transfer: 4, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 0ms, reorder: 0.05, by: {uniform: [0ms, 30ms]}}
limits: {timeout: 1s, settle: 5s}
expect: {fail: [replica-agreement/fork]}
