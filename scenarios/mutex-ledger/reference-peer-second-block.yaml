# yaml-language-server: $schema=../../specs/scenario.schema.json
# After each of its blocks, n2 sends another one for the same height. n1 must keep the first.
# With two nodes, no block arrives early.
scenario: a peer sends two blocks for one height
system: mutex-ledger
nodes: {count: 2, n2: {run: {peer: second-block}}}
config: {initialBalance: 10}
steps:
  - {at: n2, transfer: {to: n1, amount: 2}, expect: ok}
  - {at: n1, transfer: {to: n2, amount: 5}, expect: ok}
  - {at: n2, transfer: {to: n1, amount: 1}, expect: ok}
  - until: settled
  - {at: n1, balance: {}, expect: {balance: 8}, requirement: reject-block}
