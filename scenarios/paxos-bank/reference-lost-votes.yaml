# yaml-language-server: $schema=../../specs/scenario.schema.json
# Heartbeats arrive, but first the proposals and then the votes are lost. Until the transfer is chosen, no node may
# execute it, show it to a read, or send it in a CATCH-UP. Then the leader must retry it.
scenario: votes are lost while heartbeats arrive
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {loss: 1, only: {message: ACCEPT}}, as: no-proposal}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {until: {message: ACCEPT}}
  - {client: c2, at: old, do: {balance: {account: 1}}, background: true}
  - {client: c3, at: a, do: {balance-eventual: {account: 2}}, background: true}
  - {wait: 500ms}
  - {fault: {loss: 1, only: {message: ACCEPTED}}, as: no-vote}
  - {heal: no-proposal}
  - {wait: 500ms}
  - {heal: no-vote}
  - {until: settled}
  - {client: c2, at: n1, do: {transfer: {from: 1, to: 2, amount: 2}}, expect: {result: applied}}
limits: {timeout: 10s, start: 30s}
requirements: [progress]
