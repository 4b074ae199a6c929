# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer from an account to itself, or to an account that does not exist, must return an error and change nothing.
scenario: invalid transfers are rejected
system: paxos-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 1, amount: 3}}, expect: fail}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 21, amount: 3}}, expect: fail}
  - {client: c1, at: n1, do: {balance: {account: 1}}, expect: {balance: 10}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 10}}, expect: {result: applied}}
finally: {balances: {1: 0, 11: 20}}
limits: {timeout: 10s, start: 30s}
requirements: [invalid-transfer]
