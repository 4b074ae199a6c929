# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two requests to prepare reach the second cluster after their transfers were aborted: one by the client, and one by the
# termination protocol. The cluster must remember both aborts, and neither vote to commit nor lock the accounts.
scenario: request to prepare arrives after the abort
system: shard-bank
nodes: {count: 2}
config: {items: 20, clusters: 2}
steps:
  - {client: c1, at: n1, do: {balance: {account: 1}}}
  - {client: c1, at: n2, do: {balance: {account: 11}}}
  - {fault: {partition: [[n1], [n2]], drop: true}, as: split}
  - {fault: {delay: 1s, overtake: true, only: {message: 2PC-PREPARE, to: n2}}, as: overtaken}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 11}}, expect: refused, requirement: refusal}
  - {heal: overtaken}
  - {until: settled}
  - {client: c1, at: n2, do: {transfer: {from: 11, to: 13, amount: 1}}, expect: {result: applied}, requirement: locks}
  - {heal: split}
  - {fault: {partition: {oneWay: [[c2], [n2]]}}, as: held}
  - {client: c2, at: n1, do: {transfer: {from: 2, to: 12, amount: 4}}, background: true}
  - {until: {message: 2PC-ABORT, to: n1}}
  - {heal: held}
finally: {balances: {1: 10, 2: 10, 11: 9, 12: 10, 13: 11}}
limits: {timeout: 20s, start: 30s}
requirements: [locks, atomic-commit]
