# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 and n10 request with the same stamp. Node IDs are compared by code unit, not as numbers, so n10 must enter first.
scenario: tie between n2 and n10
system: mutex-ledger
nodes: {count: 10}
config: {initialBalance: 10}
steps:
  - {fault: {partition: [[n2], [n10], [n1, n3, n4, n5, n6, n7, n8, n9]], for: 300ms}}
  - together:
      - {client: c1, at: n2, do: {transfer: {to: n1, amount: 1}}, expect: ok}
      - {client: c2, at: n10, do: {transfer: {to: n1, amount: 2}}, expect: ok}
finally: {balances: {n1: 13, n2: 9, n10: 8}}
limits: {timeout: 20s, start: 1m}
requirements: [queue-order]
