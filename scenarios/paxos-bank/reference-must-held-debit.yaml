# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant's vote is held back, so the coordinator has the debit on hold. A dump that lists it must show it as negative.
scenario: a debit on hold
system: paxos-bank
nodes: {count: 2}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {at: n1, transfer: {from: 1, to: 7, amount: 1}}
  - {until: settled}
  - {fault: {delay: 200ms, only: {message: 2PC-PREPARED}}, as: vote}
  - {at: n1, transfer: {from: 1, to: 6, amount: 4, tx: a}, background: true}
  - {wait: 100ms}
  - {client: r1, at: n1, raw: {type: dump}, expect: {anyOf: [ok, {code: 10}]}}
  - {heal: vote}
emits:
  - {message: dump_ok, to: r1, having: {held.0.tx: a}, expect: {held.0.account: "1", held.0.change: -4}, count: {between: [0, 1]}, requirement: held-changes}
