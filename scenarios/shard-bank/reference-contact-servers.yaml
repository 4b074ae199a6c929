# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each request goes to a different contact server than the previous one. Each server becomes the leader of its cluster
# and must start from what its predecessor committed.
scenario: contact servers take over from each other
system: shard-bank
nodes: {count: 9}
config: {items: 60, heartbeatMs: 200, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  # Each client reaches one node per cluster, so that a retry cannot start a competing election.
  - {fault: {partition: [[c1], [n2, n3, n5, n6, n8, n9]], drop: true}}
  - {fault: {partition: [[c2], [n1, n3, n4, n6]], drop: true}}
  - {fault: {partition: [[c3], [n1, n2]], drop: true}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 21, amount: 1}}, expect: {result: applied}}
  - {client: c2, at: n2, do: {transfer: {from: 1, to: 21, amount: 2, via: n5}}, expect: {result: applied}, requirement: contact-leads}
  - {client: c3, at: n3, do: {transfer: {from: 1, to: 2, amount: 3}}, expect: {result: applied}, requirement: contact-leads}
  - {client: c1, at: n7, do: {transfer: {from: 41, to: 1, amount: 4, via: n1}}, expect: {result: applied}, requirement: contact-leads}
  - {client: c2, at: n2, do: {balance: {account: 1}}, expect: {balance: 8}, requirement: latest-read}
finally: {balances: {1: 8, 2: 13, 21: 13, 41: 6}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [contact-leads, elected-by-quorum]
