# yaml-language-server: $schema=../../specs/scenario.schema.json
# n3 sends no clocks, and adds a field to its messages that the specification does not mention. Its first transfers put its stamps far
# ahead. A node that does not take them for clocks then gives its own request a lower stamp, and enters while n3 is inside.
scenario: a peer without clocks
system: mutex-ledger
nodes: {count: 3, n3: {run: {peer: sparse}}}
config: {initialBalance: 10, holdMs: 60}
steps:
  - {at: n3, transfer: {to: n1, amount: 1}, expect: ok}
  - {at: n3, transfer: {to: n2, amount: 1}, expect: ok}
  - {at: n3, transfer: {to: n1, amount: 1}, expect: ok}
  - together:
      - {at: n3, transfer: {to: n2, amount: 1}, expect: ok}
      - {at: n1, transfer: {to: n3, amount: 2}, after: 30ms, expect: ok}
      - {at: n2, transfer: {to: n1, amount: 3}, after: 30ms, expect: ok}
finally: {balances: {n1: 13, n2: 9, n3: 8}}
requirements: [clockless-peers, unknown-fields]
