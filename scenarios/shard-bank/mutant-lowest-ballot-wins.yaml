# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two leaders in turn propose different transfers for one slot, and the second is chosen. The third leader sees both
# values and proposes the first again.
scenario: new leader prefers the value from the lowest ballot
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: lowest-ballot-wins}}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {until: settled}
  - {until: leader of g1, as: voter, others: [first, second]}
  - {fault: {partition: [[c2], [voter, second]], drop: true}}  # c2 reaches only the first rival
  - {fault: {partition: [[c3], [voter, first]], drop: true}}  # c3 reaches only the second
  - {fault: {partition: [[first], [second]], drop: true}}
  - {client: c2, at: first, do: {balance: {account: 1}}}
  - {fault: {partition: {isolate: first}, drop: true}, as: isolated}
  - {client: c2, at: first, do: {transfer: {from: 3, to: 4, amount: 8, waitForQuorum: true}}, background: true}
  - {until: {message: ACCEPT, from: first}}
  - {fault: {crash: c2}}
  - {fault: {loss: 1, only: {message: COMMIT, from: second}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, from: second}}}
  - {client: c3, at: second, do: {transfer: {from: 3, to: 5, amount: 8}}}
  - {fault: {partition: {isolate: second}, drop: true}}
  - {heal: isolated}
  - {fault: {partition: [[c4], [first]], drop: true}}
  - {client: c4, at: voter, do: {balance: {account: 5}}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
checks: [consensus]  # the damage to the balances varies with the seed
expect: {fail: [consensus/agreement, consensus/new-view]}
