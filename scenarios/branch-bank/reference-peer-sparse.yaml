# yaml-language-server: $schema=../../specs/scenario.schema.json
# n3 sends no clocks, and adds a field to its writes and acknowledgments that the specification does not mention.
scenario: a peer without clocks
system: branch-bank
nodes: {count: 3, n3: {run: {peer: sparse}}}
config: {initialBalance: 10}
steps:
  - {at: n3, deposit: {amount: 5}, expect: ok}
  - {at: n1, withdraw: {amount: 12}, expect: {balance: 3}, requirement: clockless-peers}
  - {at: n3, withdraw: {amount: 1}, expect: {balance: 2}}
  - {at: n2, deposit: {amount: 7}, expect: {balance: 9}, requirement: clockless-peers}
finally: {balances: {joint: 9}}
limits: {timeout: 10s}
requirements: [unknown-fields]
