# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is acknowledged with the votes of the leader and one follower. The leader crashes, and the follower
# restarts before it learns that the transfer was chosen. Its vote is now the only trace of the transfer, and the next
# leader must find it.
scenario: node restarts between a vote and the commit
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [new, voter]}
  - {fault: {partition: [[c2], [old, voter]], drop: true}}  # c2 reaches only the new leader
  - {fault: {partition: [[c3], [new, voter]], drop: true}}  # c3 reaches only the old leader
  - {fault: {partition: {isolate: new}, drop: true}, as: new-isolated}
  - {fault: {loss: 1, only: {message: COMMIT, from: old}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, from: old}}}
  - {client: c3, at: old, do: {transfer: {from: 3, to: 4, amount: 8}}, expect: {result: applied}}
  - {fault: {crash: old}}
  - {fault: {crash: voter}, as: down}
  - {heal: down}
  - {heal: new-isolated}
  - {until: settled}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 5, amount: 8}}, expect: refused}
finally: {balances: {3: 2, 4: 18, 5: 10}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [durable-votes]
