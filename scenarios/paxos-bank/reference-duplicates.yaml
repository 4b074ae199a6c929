# yaml-language-server: $schema=../../specs/scenario.schema.json
# The network duplicates the messages of Paxos and of two-phase commit, forwarded requests and client requests. Every
# transfer must still be applied exactly once.
scenario: every message and request arrives three times
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: coordinator}
  - {until: leader of g2, as: participant}
  - {fault: {duplicate: 1, copies: 2}}
  - {fault: {duplicate: 1, copies: 2, only: {message: transfer}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: n2, do: {transfer: {from: 3, to: 11, amount: 2}}}
  - {client: c1, at: n3, do: {transfer: {from: 4, to: 12, amount: 11}}}
  - {client: c1, at: n4, do: {transfer: {from: 13, to: 4, amount: 3}}}
  # Without its replies, the client repeats a transfer that is already complete.
  - {fault: {loss: 1, only: {to: c2}}, as: no-reply}
  - {client: c2, at: coordinator, do: {transfer: {from: 5, to: 15, amount: 4}}, background: true}
  - {until: {message: transfer, from: c2, nth: 4}}
  - {heal: no-reply}
limits: {timeout: 10s, start: 30s}
requirements: [retry, exactly-once, tolerated-faults]
