# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator commits and replies to the client, but its decision is lost for seconds. The participant must wait
# with the account locked: it may not abort, spend from the account, or serve a read of the old balance. When it asks
# again, the coordinator has aborted another transfer since, and must not confuse the two.
scenario: decision to commit takes long to reach the participant
system: paxos-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: lost}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {client: c2, at: n2, do: {balance-linearizable: {account: 11}}, background: true}
  - {client: c1, at: n2, do: {balance-own-writes: {account: 11}}, background: true}
  - {client: c3, at: n2, do: {transfer: {from: 11, to: 12, amount: 3}}, background: true}
  - {client: c4, at: n1, do: {transfer: {from: 2, to: 11, amount: 1}}}
  - {wait: 7s}
  - {heal: lost}
limits: {timeout: 10s, start: 30s}
requirements: [participant-decision, repeat-vote, linearizable-read]
