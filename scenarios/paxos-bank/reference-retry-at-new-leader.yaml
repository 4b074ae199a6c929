# yaml-language-server: $schema=../../specs/scenario.schema.json
# One transfer is applied and one is refused, but the replies are lost. The retries arrive after the leader has changed
# and the refused transfer has become affordable. Both must keep their first outcome.
scenario: retries arrive at the next leader
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {loss: 1, only: {to: c2}}, as: no-reply-2}
  - {fault: {loss: 1, only: {to: c3}}, as: no-reply-3}
  - {client: c2, at: old, do: {transfer: {from: 1, to: 2, amount: 1}}, background: true}
  - {client: c3, at: old, do: {transfer: {from: 3, to: 4, amount: 12}}, background: true}
  - {until: {message: transfer, from: c3, nth: 2}}
  - {fault: {partition: {oneWay: [[c2, c3], [n1, n2, n3]]}}, as: slow}
  - {fault: {crash: old}}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c1, at: new, do: {transfer: {from: 5, to: 3, amount: 5}}}
  - {heal: no-reply-2}
  - {heal: no-reply-3}
  - {heal: slow}
finally: {balances: {1: {oneOf: [9, 10]}}}
limits: {timeout: 10s, start: 30s}
requirements: [retry]
