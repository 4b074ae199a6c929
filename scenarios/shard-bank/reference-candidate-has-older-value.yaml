# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two rivals lead in turn, in ballots that differ only in the node, and propose different transfers for one slot. The
# second is chosen, but its leader crashes before any other node learns that. The first rival takes over again. It must
# propose the value with the highest ballot, not its own.
scenario: new leader holds an older value than its voter
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: voter, others: [first, second]}
  - {fault: {partition: [[c2], [voter, second]], drop: true}}  # c2 reaches only the first rival
  - {fault: {partition: [[c3], [voter, first]], drop: true}}  # c3 reaches only the second
  - {fault: {partition: [[first], [second]], drop: true}}
  - {client: c2, at: first, do: {balance: {account: 1}}, expect: {balance: 9}}
  - {fault: {partition: {isolate: first}, drop: true}, as: isolated}
  - {client: c2, at: first, do: {transfer: {from: 3, to: 4, amount: 8, waitForQuorum: true}}, background: true}
  - {until: {message: ACCEPT, from: first}}
  - {fault: {crash: c2}}
  - {fault: {loss: 1, only: {message: COMMIT, from: second}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, from: second}}}
  - {client: c3, at: second, do: {transfer: {from: 3, to: 5, amount: 8}}, expect: {result: applied}}
  - {fault: {crash: second}}
  - {heal: isolated}
  - {fault: {partition: [[c4], [voter]], drop: true}}
  - {client: c4, at: first, do: {balance: {account: 5}}, expect: {balance: 18}}
finally: {balances: {3: 2, 4: 10, 5: 18}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [new-view]
