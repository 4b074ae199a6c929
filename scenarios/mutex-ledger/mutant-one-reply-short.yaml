# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node enters when all but one of its peers have replied. That peer may have requested earlier and be in the critical
# section. Here the links between n1 and n2 are slow: each enters on n3's reply before it receives the other's request.
scenario: node enters with one reply missing
system: mutex-ledger
nodes: {run: {mutant: one-reply-short}}
config: {initialBalance: 10, holdMs: 200}
faults:
  - {at: 0ms, delay: 500ms, only: {from: n1, to: n2}}
  - {at: 0ms, delay: 500ms, only: {from: n2, to: n1}}
steps:
  - {client: c3, at: n3, do: {transfer: {to: n2, amount: 1}}}
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
expect: {fail: [exactly-once/everywhere, mutual-exclusion/physical-overlap, mutual-exclusion/stale-reply, replica-agreement/fork]}
