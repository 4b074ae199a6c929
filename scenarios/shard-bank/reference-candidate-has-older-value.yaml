# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two leaders in turn propose different transfers for one slot. The second is chosen, but its leader crashes before any
# other node learns that. The first leader takes over again. It must propose the value with the highest ballot, not its
# own.
scenario: new leader holds an older value than its voter
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [new, voter]}
  - {fault: {partition: [[c2], [old, voter]], drop: true}}  # c2 reaches only the new leader
  - {fault: {partition: [[c3], [new, voter]], drop: true}}  # c3 reaches only the old leader
  - {fault: {partition: {isolate: old}, drop: true}, as: old-isolated}
  - {fault: {loss: 1, only: {message: COMMIT, from: new}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, from: new}}}
  - {client: c3, at: old, do: {transfer: {from: 3, to: 4, amount: 8}}, background: true}
  - {until: {message: ACCEPT, from: old}}
  - {fault: {crash: c3}}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 5, amount: 8}}, expect: {result: applied}}
  - {fault: {crash: new}}
  - {heal: old-isolated}
  - {fault: {partition: [[c4], [voter]], drop: true}}
  - {client: c4, at: old, do: {balance: {account: 5}}, expect: {balance: 18}}
finally: {balances: {3: 2, 4: 10, 5: 18}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
