# yaml-language-server: $schema=../../specs/scenario.schema.json
# An exception makes the exit code run again. The node reports leave and sends RELEASE twice for one request.
scenario: RELEASE is sent twice
system: mutex-ledger
seed: 1
nodes: {run: {mutant: released-twice}}
config: {initialBalance: 1000}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
expect: {fail: [mutual-exclusion/request-enter-leave]}
