# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2's clock runs 10% fast, and n3's is set back by one second. Lamport clocks count events, so nothing may depend on
# wall-clock time. Clock skew is available only in simulation.
scenario: wall clocks are skewed
system: mutex-ledger
seed: 2
host: sim
config: {initialBalance: 10, holdMs: 5}
workload: {clients: 3, operations: 40, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 0ms, skew: {node: n2, drift: 0.1}}
  - {at: 50ms, for: 200ms, skew: {node: n3, by: -1s}}
requirements: [mutual-exclusion]
