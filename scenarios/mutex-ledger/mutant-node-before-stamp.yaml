# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 requests first, and n3's reply to it is slow. n1 requests later but sorts before n2 in every queue. n1 enters
# first, although it had already received n2's older request.
scenario: queue is ordered by node ID only
system: mutex-ledger
nodes: {run: {mutant: node-before-stamp}}
config: {initialBalance: 10}
faults:
  - {at: 0ms, delay: 200ms, only: {message: transfer, from: c1}}
  - {at: 0ms, delay: 600ms, only: {from: n3, to: n2}}
steps:
  - {client: c3, at: n3, do: {transfer: {to: n2, amount: 1}}}
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}}
expect: {fail: [mutual-exclusion/request-order]}
