# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node enters as soon as all peers have replied. Peers reply immediately, so every request gets in. holdMs is long
# enough for two nodes to be observed in the critical section at the same time.
scenario: node enters without checking its queue
system: mutex-ledger
nodes: {run: {mutant: queue-ignored}}
config: {initialBalance: 10, holdMs: 100}
network: {delay: 100ms}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
expect: {fail: [exactly-once/everywhere, mutual-exclusion/physical-overlap, replica-agreement/fork]}
