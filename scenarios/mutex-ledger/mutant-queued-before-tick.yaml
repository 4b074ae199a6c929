# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node queues its own request before it increments its clock, so its own entry is one tick older than the stamp that
# it sends. When two nodes request concurrently, each finds itself first in its queue, and both enter.
scenario: node queues its request with an older stamp than it sends
system: mutex-ledger
nodes: {run: {mutant: queued-before-tick}}
config: {initialBalance: 10}
network: {delay: 100ms}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
expect: {fail: [exactly-once/everywhere, mutual-exclusion/overlap, replica-agreement/fork]}
