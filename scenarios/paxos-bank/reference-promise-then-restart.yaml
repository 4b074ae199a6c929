# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower promises a new ballot and restarts before it has voted in it. Then a delayed proposal of the old leader
# arrives. The follower must remember its promise and reject the proposal.
scenario: acceptor restarts between a promise and an old proposal
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[old, c1], [a, b]]}, as: split}
  - {fault: {loss: 1, only: {message: NEW-VIEW}}, as: no-view}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: leader of g1, among: [a, b], as: new, others: [voter]}
  - {fault: {crash: new}}
  - {fault: {crash: voter}, as: down}
  - {heal: down}
  - {until: {message: init_ok, from: voter}}
  - {heal: split}
  - {heal: no-view}
  - {wait: 500ms}
limits: {timeout: 10s, start: 30s}
requirements: [promise]
