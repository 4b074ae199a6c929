# yaml-language-server: $schema=../../specs/scenario.schema.json
# A promise is delayed until its candidate has lost that election and started another. It belongs to the earlier ballot
# and omits a transfer that was chosen since, so the candidate must not count it.
scenario: promise arrives during a later election
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [candidate, voter]}
  - {fault: {partition: [[c2, c4], [old, voter]], drop: true}}  # c2 and c4 reach only the candidate
  - {fault: {partition: [[c3], [candidate, voter]], drop: true}}  # c3 reaches only the old leader
  - {fault: {partition: {oneWay: [[candidate], [old]]}}, as: old-cut-off}
  - {fault: {partition: {oneWay: [[voter], [candidate]]}}, as: promise-held}
  - {client: c2, at: candidate, do: {balance: {account: 1}}, background: true}
  - {until: {message: ACK, from: voter, to: candidate}}
  - {fault: {crash: c2}}
  - {fault: {partition: {oneWay: [[candidate], [voter]]}}, as: voter-cut-off}
  - {fault: {loss: 1, only: {message: ACCEPT, to: candidate}}, as: proposals-lost}
  - {client: c3, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {client: c4, at: candidate, do: {balance: {account: 1}}, background: true}
  - {wait: 300ms}
  - {heal: promise-held}
  - {wait: 300ms}
  - {heal: proposals-lost}
  - {heal: old-cut-off}
  - {heal: voter-cut-off}
finally: {balances: {1: 8, 2: 12}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [elected-by-quorum]
