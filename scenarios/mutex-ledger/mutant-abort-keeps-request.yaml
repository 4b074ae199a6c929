# yaml-language-server: $schema=../../specs/scenario.schema.json
# After a refusal, n1's old request stays at the head of its queue. n1 never enters again, and its clients get no reply.
scenario: refused request stays in the node's own queue
system: mutex-ledger
nodes: {run: {mutant: abort-keeps-request}}
config: {initialBalance: 10}
steps:
  - {client: c3, at: n3, do: {transfer: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 11}}, expect: refused}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
limits: {timeout: 1s}
expect: {fail: [mutual-exclusion/stuck, progress/unanswered]}
