# yaml-language-server: $schema=../../specs/scenario.schema.json
# Writes at n1, n2 and n3 each depend on the one before, and reach n4 in reverse order and twice each. n4 must show none
# of them until n1's arrives, and then apply all of them once. The deposit at n2 is by a customer who has seen no other
# write.
scenario: dependent writes arrive in reverse order
system: branch-bank
nodes: {count: 4}
config: {initialBalance: 100}
network: {duplicate: 1}
steps:
  - {fault: {partition: {oneWay: [[n1], [n4]]}}, as: first}
  - {fault: {partition: {oneWay: [[n2], [n4]]}}, as: second}
  - {client: c1, at: n1, do: {deposit: {amount: 10}}, expect: {balance: 110}}
  - {client: c1, at: n2, do: query, expect: {balance: 110}, requirement: read-your-writes}
  - {client: c2, at: n2, do: {deposit: {amount: 20}}, expect: {balance: 130}}
  - {client: c2, at: n3, do: {withdraw: {amount: 125}}, expect: {result: applied, balance: 5}}
  - {client: c2, at: n3, do: {deposit: {amount: 40}}, expect: {balance: 45}}
  - {client: c4, at: n4, do: query, expect: {balance: 100}, requirement: buffer-writes}
  - {heal: second}
  - {client: c4, at: n4, do: {deposit: {amount: 1}}, expect: {balance: 101}, requirement: buffer-writes}
  - {heal: first}
  - {client: c2, at: n4, do: query, expect: {balance: 46}}
finally: {balances: {joint: 46}}
limits: {timeout: 10s}
requirements: [buffer-writes, dependencies, duplicates, causal-order, writes-follow-reads]
