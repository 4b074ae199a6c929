# yaml-language-server: $schema=../../specs/scenario.schema.json
# Money spent within a cluster is not available for a cross-cluster transfer. The last transfer, of 10, is refused
# although every account started with 10.
scenario: cross-cluster transfer is refused after local spending
system: paxos-bank
nodes: {count: 9}
config: {heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n4, do: {transfer: {from: 3001, to: 3002, amount: 1}}, expect: {result: applied}}
  - {client: c1, at: n4, do: {transfer: {from: 3004, to: 3005, amount: 1}}, expect: {result: applied}}
  - {client: c1, at: n5, do: {transfer: {from: 3004, to: 3006, amount: 9}}, expect: {result: applied}}
  - {client: c1, at: n6, do: {transfer: {from: 3001, to: 7, amount: 10}}, expect: refused}
  - {client: c1, at: n6, do: {balance: {account: 3006}}, expect: {balance: 19}}
finally: {balances: {3001: 9, 3002: 11, 3004: 0, 3005: 11, 3006: 19, 7: 10}}
limits: {timeout: 10s, start: 30s}
requirements: [refusal]
