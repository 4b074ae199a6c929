# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader crashes just after an account is credited. The next leader has accepted the credit but not yet applied it.
# It must still allow a transfer that spends that money.
scenario: new leader applies earlier transfers before it serves
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {loss: 1, only: {message: COMMIT, from: old}}}
  - {fault: {loss: 1, only: {message: CATCH-UP, from: old}}}
  - {fault: {delay: 400ms, only: {message: NEW-VIEW}}}
  - {client: c1, at: old, do: {transfer: {from: 1, to: 2, amount: 5}}}
  - {fault: {crash: old}}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c2, at: new, do: {transfer: {from: 2, to: 3, amount: 12}}}
checks: [default, {serializability: {level: strict-serializable}}]
limits: {timeout: 10s, start: 30s}
requirements: [serve-after-view, new-view, promise, one-value, catch-up]
