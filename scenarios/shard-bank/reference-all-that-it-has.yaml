# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer of an account's entire balance succeeds. A transfer of more is refused, both within a cluster and between
# clusters.
scenario: transfers of the whole balance and of more
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  # On a slow machine, retries at other nodes would start elections until the client gives up on the votes.
  - {fault: {partition: [[c1], [n2, n3, n5, n6]], drop: true}}
  - {client: c1, at: n4, do: {balance: {account: 11}}, expect: {balance: 10}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 10}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 11, amount: 10}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: refused}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 11, amount: 1}}, expect: refused}
  - {client: c1, at: n4, do: {transfer: {from: 11, to: 3, amount: 21}}, expect: refused}
finally: {balances: {1: 0, 2: 20, 3: 0, 11: 20}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [refusal]
