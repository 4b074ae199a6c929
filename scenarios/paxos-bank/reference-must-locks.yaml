# yaml-language-server: $schema=../../specs/scenario.schema.json
# The commit of transfer a is held back, so the participant keeps account 6 locked. Each request that needs the account gets its own
# error, and no read shows the change. Afterwards a rejected transfer can be retried, and an aborted one stays aborted.
scenario: requests for a locked account
system: paxos-bank
nodes: {count: 2}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: undecided}
  - {at: n1, transfer: {from: 1, to: 6, amount: 4, tx: a}, expect: {result: applied}}
  - {at: n2, balance-eventual: {account: 6}, expect: &hidden {anyOf: [{version: 0, balance: 10}, fail, info]}, requirement: hidden-holds}
  - {at: n2, balance: {account: 6}, expect: *hidden, requirement: hidden-holds}
  - client: r1
    at: n2
    raw: {type: dump}
    expect: {anyOf: [{held.length: 1, held.0.tx: a, held.0.account: "6", held.0.change: 4}, {more: true}, {code: 10}]}
    requirement: held-changes
  - {client: r1, at: n2, raw: {type: outcome, tx: a}, expect: {anyOf: [{outcome: unknown}, {code: 10}]}, requirement: outcome-truthful}
  - {at: n1, transfer: {from: 2, to: 6, amount: 1, tx: b}, expect: {anyOf: [{code: 14}, info]}, requirement: aborted-transfer}
  - {at: n2, transfer: {from: 6, to: 7, amount: 1, tx: c}, expect: {anyOf: [{code: 30}, info]}, requirement: lock-conflict}
  - {at: n2, transfer: {from: 6, to: 3, amount: 2, tx: d}, expect: {anyOf: [{code: 30}, info]}, requirement: lock-conflict}
  # Both errors 14 and 30 cover a locked receiver.
  - {at: n2, transfer: {from: 8, to: 6, amount: 3, tx: e}, expect: {anyOf: [{code: {oneOf: [14, 30]}}, info]}, requirement: lock-conflict}
  - {at: n2, transfer: {from: 9, to: 10, amount: 1}, expect: {result: applied}, requirement: locks}
  - {heal: undecided}
  - {until: settled}
  - {at: n1, transfer: {from: 2, to: 6, amount: 1, tx: b}, expect: {anyOf: [{code: 14}, {result: applied}]}, requirement: aborted-transfer}
  - {at: n2, transfer: {from: 6, to: 7, amount: 1, tx: c}, expect: {result: applied}, requirement: lock-conflict}
  - {at: n2, transfer: {from: 8, to: 6, amount: 3, tx: e}, expect: {anyOf: [{result: applied}, {code: 14}]}, requirement: lock-conflict}
  - {at: n2, transfer: {from: 6, to: 3, amount: 2, tx: d}, expect: {result: applied}, requirement: lock-conflict}
limits: {timeout: 10s, start: 30s}
requirements: [vote-to-abort, repeat-vote, participant-decision]
