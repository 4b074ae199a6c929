# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 sends no RELEASE after a refusal. All other nodes wait behind its finished request, and the ledger stops growing.
scenario: node sends no RELEASE after a refusal
system: mutex-ledger
nodes: {run: {mutant: abort-tells-nobody}}
config: {initialBalance: 10}
steps:
  - {client: c3, at: n3, do: {transfer: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 11}}, expect: refused}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 1}}}
limits: {timeout: 1s}
expect: {fail: [mutual-exclusion/stuck, progress/unanswered]}
