# yaml-language-server: $schema=../../specs/scenario.schema.json
# One transfer commits and another aborts, but only the first cluster learns the decisions before the clients crash. The
# second cluster asks about both, and must get the right decision for each.
scenario: cluster asks for a commit and an abort that it missed
system: shard-bank
nodes: {count: 2}
config: {items: 20, clusters: 2}
steps:
  - {client: c1, at: n1, do: {balance: {account: 1}}}
  - {client: c1, at: n2, do: {balance: {account: 11}}}
  - {fault: {partition: [[n1], [n2]], drop: true}, as: split}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT, to: n2}}, as: commit-lost}
  - {fault: {loss: 1, only: {message: 2PC-ABORT, to: n2}}, as: abort-lost}
  - {fault: {when: {message: 2PC-ACK, to: c1}, crash: c1}}
  - {fault: {when: {message: 2PC-ACK, to: c2}, crash: c2}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {client: c2, at: n1, do: {transfer: {from: 2, to: 12, amount: 11}}}
  - {heal: commit-lost}
  - {heal: abort-lost}
  - {heal: split}
  - {client: c3, at: n2, do: {balance: {account: 11}}, expect: {balance: 14}, requirement: pass-on-decision}
  - {client: c3, at: n2, do: {balance: {account: 12}}, expect: {balance: 10}, requirement: pass-on-decision}
  - {client: c3, at: n2, do: {transfer: {from: 11, to: 12, amount: 14}}, expect: {result: applied}}
finally: {balances: {1: 6, 2: 10, 11: 0, 12: 24}}
limits: {timeout: 20s, start: 30s}
requirements: [ask-for-decision, pass-on-decision, atomic-commit]
