# yaml-language-server: $schema=../../specs/scenario.schema.json
# Six clients compete, and each critical section lasts longer than a message takes to arrive. Requests therefore arrive
# while another node is inside.
scenario: critical sections outlast the message delay
system: mutex-ledger
seed: 5
config: {initialBalance: 20, holdMs: 12}
workload: {clients: 6, operations: 60, mix: {transfer: 1}, amount: [1, 9]}
network: {delay: {exponential: 3ms}}
requirements: [mutual-exclusion]
