# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader crashes. For less than patienceMs afterwards, no other node can have replaced it and serve a transfer.
scenario: election waits for patienceMs
system: paxos-bank
nodes: {count: 3}
config: {items: 10, heartbeatMs: 200, patienceMs: 4000}
steps:
  - {wait: 9s}
  - {until: leader of g1, as: old, others: [a, b]}
  - {at: old, transfer: {from: 1, to: 2, amount: 1}}
  - {fault: {crash: old}, as: down}
  - {wait: 1500ms}
  - {client: r1, at: a, raw: {type: transfer, tx: t, from: "3", to: "4", amount: 1}, expect: {anyOf: [fail, info]}, requirement: election-timeout}
  - {heal: down}
limits: {timeout: 1s, start: 30s, settle: 60s}
