# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two nodes request concurrently with the same stamp. Each queues its own request first, so both enter. Without node IDs
# as a tiebreaker, the nodes do not agree on an order.
scenario: equal stamps are ordered by arrival
system: mutex-ledger
nodes: {run: {mutant: tie-by-arrival}}
config: {initialBalance: 10}
network: {delay: 100ms}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
expect: {fail: [exactly-once/everywhere, mutual-exclusion/overlap, replica-agreement/fork]}
