# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is applied, but its replies are lost and the client's retries are delayed until all nodes have restarted.
# The nodes must recognize the transfer and not apply it again.
scenario: retry arrives after the cluster has restarted
system: paxos-bank
nodes: {count: 3}
config: {items: 20, checkpointEvery: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {loss: 1, only: {to: c2}}, as: no-reply}
  - {fault: {when: {event: post}, partition: {oneWay: [[c2], [n1, n2, n3]]}}, as: slow}
  - {client: c2, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: {message: transfer, from: c2, nth: 3}}
  - {fault: {crash: [n1, n2, n3]}, as: down}
  - {heal: down}
  - {until: leader of g1, as: new}
  - {client: c1, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
  - {heal: no-reply}
  - {heal: slow}
finally: {balances: {1: {oneOf: [9, 10]}}}
limits: {timeout: 10s, start: 30s}
requirements: [retry]
