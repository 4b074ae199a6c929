# yaml-language-server: $schema=../../specs/scenario.schema.json
# The smallest possible bank: a single node that is its own quorum. Start here when you write your own node.
scenario: one node
system: paxos-bank
nodes: {count: 1}
config: {items: 10}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 3, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 4, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 5, amount: 3}}, expect: refused, requirement: refusal}
  - {client: c1, at: n1, do: {transfer: {from: 2, to: 5, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {transfer: {from: 2, to: 6, amount: 3}}, expect: {result: applied}}
  - {client: c1, at: n1, do: {balance: {account: 2}}, expect: {balance: 7}}
finally: {balances: {1: 1, 2: 7, 3: 13, 4: 13, 5: 13, 6: 13}}
limits: {timeout: 10s, start: 30s}
requirements: [money-conserved, refusal, exactly-once, progress]
