# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each time a node enters the critical section, it is paused. The other nodes must wait, so that it is still the only
# node inside when it resumes.
scenario: node is paused inside the critical section
system: mutex-ledger
seed: 8
config: {initialBalance: 10, holdMs: 2}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {when: {event: enter}, for: 20ms, pause: holder}
requirements: [mutual-exclusion]
