# yaml-language-server: $schema=../../specs/scenario.schema.json
# Before each of its blocks, n2 sends one that names another predecessor. n1 must append only the true one.
# With two nodes, no block arrives early.
scenario: a peer sends blocks with a wrong predecessor
system: mutex-ledger
nodes: {count: 2, n2: {run: {peer: wrong-prev}}}
config: {initialBalance: 10}
steps:
  - {at: n2, transfer: {to: n1, amount: 2}, expect: ok}
  - {at: n1, transfer: {to: n2, amount: 5}, expect: ok}
  - {at: n2, transfer: {to: n1, amount: 1}, expect: ok}
  - until: settled
  - {at: n1, balance: {}, expect: {balance: 8}, requirement: verify-block}
