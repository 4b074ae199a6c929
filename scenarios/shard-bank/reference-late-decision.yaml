# yaml-language-server: $schema=../../specs/scenario.schema.json
# The client has decided to commit, but for 40 election timeouts its decision reaches neither cluster. They have voted,
# so they must wait. Until then, reads of their replicas must return the old balances.
scenario: decision arrives long after the votes
system: shard-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, heartbeatMs: 20, patienceMs: 100}
steps:
  - {client: c1, at: n1, do: {balance: {account: 1}}}
  - {client: c1, at: n2, do: {balance: {account: 11}}}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: decision-lost}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}, background: true, expect: {result: applied}, requirement: in-doubt}
  - {until: {message: 2PC-COMMIT, from: c1}}
  - {client: c2, at: n1, do: {balance-copy: {account: 1}}, expect: {balance: 10}, requirement: copy-read}
  - {client: c2, at: n2, do: {balance-copy: {account: 11}}, expect: {balance: 10}, requirement: copy-read}
  - {wait: 4s}
  - {heal: decision-lost}
finally: {balances: {1: 6, 11: 14}}
limits: {quiet: 1s, timeout: 20s, start: 30s}
requirements: [in-doubt, atomic-commit]
