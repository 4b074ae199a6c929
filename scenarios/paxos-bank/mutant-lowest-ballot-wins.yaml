# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two leaders in turn propose different transfers for one slot, and the second is chosen. The third leader sees both
# values and proposes the first again.
scenario: new leader prefers the value from the lowest ballot
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: lowest-ballot-wins}}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[old], [a, b]], drop: true}, as: split}
  - {fault: {partition: [[c1], [a, b]], drop: true}}
  - {fault: {loss: 1, only: {message: COMMIT}}, as: no-commit}
  - {fault: {loss: 1, only: {message: CATCH-UP}}, as: no-catch-up}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: leader of g1, among: [a, b], as: second, others: [voter]}
  - {client: c2, at: second, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {fault: {crash: second}}
  - {heal: split}
  - {until: {event: lead}}
  - {heal: no-commit}
  - {heal: no-catch-up}
limits: {timeout: 10s, start: 30s}
checks: [consensus]  # the damage to the balances varies with the seed
expect: {fail: [consensus/agreement, consensus/new-view]}
