# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node does not reply while it is in the critical section, and does not send the reply when it leaves. c2's transfer
# reaches n2 while n1 is inside, so n2 waits forever for n1's reply.
scenario: node in the critical section never replies
system: mutex-ledger
nodes: {run: {mutant: reply-withheld}}
config: {initialBalance: 10, holdMs: 500}
faults:
  - {at: 0ms, delay: 200ms, only: {message: transfer, from: c2}}
steps:
  - {client: c3, at: n3, do: {transfer: {to: n2, amount: 1}}}
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
limits: {timeout: 2s}
expect: {fail: [mutual-exclusion/stuck]}
