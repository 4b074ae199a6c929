# yaml-language-server: $schema=../../specs/scenario.schema.json
# n3 sends no clocks, and adds a field to its messages that the specification does not mention. It sends a message of each type.
scenario: a peer without clocks
system: snapshot-bank
nodes: {count: 3, n3: {run: {peer: sparse}}}
config: {initialBalance: 10, late: [n2, n3]}
steps:
  - {at: n3, create: {}, expect: ok, requirement: clockless-peers}
  - {at: n2, create: {}, expect: ok, requirement: clockless-peers}
  - {at: n3, send: {to: n1, amount: 4}, expect: ok}
  - {at: n1, send: {to: n3, amount: 1}, expect: ok}
  - {at: n3, snapshot: {snapshot: s1}, expect: ok}
  - {at: n3, send: {to: n2, amount: 2}, expect: ok}
  - until: settled
  - {at: n1, collect: {}, expect: {snapshot: s1, balance: 13}, requirement: clockless-peers}
finally: {balances: {n1: 13, n2: 12, n3: 5}}
requirements: [unknown-fields]
