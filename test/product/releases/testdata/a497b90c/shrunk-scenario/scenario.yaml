# mutual-exclusion/overlap: n2 entered the critical section without having learned that n1 had left it.
# Found by touchstone explore in "mutex.yaml" with seed 128757623, and shrunk from 9 operations to 2 operations.
# This scenario runs in simulation and expects the violation. Once the bug is fixed, change it to expect: pass.
scenario: mutual-exclusion/overlap from mutex-ledger
system: mutex-ledger
seed: 1
host: sim
revision: 7
generated: true
nodes: {count: 3, run: {mutant: queue-ignored}}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
      - {client: c2, at: n2, do: {transfer: {to: n1, amount: 1}}}
expect: {fail: [exactly-once/everywhere, mutual-exclusion/overlap, replica-agreement/fork]}
