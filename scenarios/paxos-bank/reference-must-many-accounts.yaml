# yaml-language-server: $schema=../../specs/scenario.schema.json
# The accounts do not divide evenly among three clusters, and a cluster has more of them than fit on one page of a dump. The transfers use
# the first and the last account of each cluster.
scenario: first and last accounts of large clusters
system: paxos-bank
nodes: {count: 3}
config: {items: 3302, clusters: 3, initialBalance: 7, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {at: n1, transfer: {from: 1100, to: 1101, amount: 1}, expect: {result: applied}, requirement: any-size}
  - {at: n2, transfer: {from: 2201, to: 2202, amount: 2}, expect: {result: applied}, requirement: any-size}
  - {at: n3, transfer: {from: 3302, to: 1, amount: 3}, expect: {result: applied}, requirement: any-size}
  - {at: n1, transfer: {from: 999, to: 1000, amount: 7}, expect: {result: applied}, requirement: any-size}
finally: {balances: {1: 10, 999: 0, 1000: 14, 1100: 6, 1101: 8, 2201: 5, 2202: 9, 3302: 4}}
limits: {timeout: 10s, start: 30s}
requirements: [dump-complete]
