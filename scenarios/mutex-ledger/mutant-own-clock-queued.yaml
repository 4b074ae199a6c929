# yaml-language-server: $schema=../../specs/scenario.schema.json
# A receiver queues a request under its own clock, which is greater than the stamp. When two nodes request concurrently,
# each finds itself first in its queue, and both enter.
scenario: request is queued under the receiver's clock
system: mutex-ledger
nodes: {run: {mutant: own-clock-queued}}
config: {initialBalance: 10}
network: {delay: 100ms}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
expect: {fail: [exactly-once/everywhere, mutual-exclusion/overlap, replica-agreement/fork]}
