# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader accepts a transfer that reaches no other node, and its successor commits another one in the same slot. The
# old leader receives the COMMIT but not the new value. It must not execute the value that it has.
scenario: COMMIT arrives for a slot that holds an older value
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [new, voter]}
  - {fault: {partition: [[c2], [old, voter]], drop: true}}  # c2 reaches only the new leader
  - {fault: {partition: [[c3], [new, voter]], drop: true}}  # c3 reaches only the old leader
  - {fault: {partition: {oneWay: [[old], [new, voter]]}}}
  - {fault: {loss: 1, only: {message: ACCEPT, to: old}}}
  - {fault: {loss: 1, only: {message: NEW-VIEW, to: old}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, to: old}}}
  - {client: c3, at: old, do: {transfer: {from: 3, to: 4, amount: 8, waitForQuorum: true}}, background: true}
  - {until: {message: ACCEPT, from: old}}
  - {fault: {crash: c3}}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 5, amount: 8}}, expect: {result: applied}}
  - {wait: 300ms}
finally: {balances: {3: 2, 4: 10, 5: 18}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [chosen-by-quorum, one-value]
