# yaml-language-server: $schema=../../specs/scenario.schema.json
# The steps coordinate the transfers themselves, and expect each vote and acknowledgment. The checkers know only transfers that a client
# has invoked, so the reads check the effects.
scenario: replies to each message of two-phase commit
system: shard-bank
nodes: {count: 2}
config: {items: 10, clusters: 2, heartbeatMs: 200, patienceMs: 60000}  # no cluster asks the other for a decision
steps:
  - {at: n1, transfer: {from: 1, to: 2, amount: 1, waitForQuorum: true}, expect: {result: applied}}
  - {at: n2, transfer: {from: 9, to: 10, amount: 1, waitForQuorum: true}, expect: {result: applied}}
  - {at: n1, raw: {type: 2PC-PREPARE, tx: a, from: "1", to: "6", amount: 4}, expect: &debit {type: 2PC-PREPARED, tx: a, leg.account: "1", leg.previous: 1, leg.version: 2, leg.balance: 5}, requirement: vote}
  - {at: n2, raw: {type: 2PC-PREPARE, tx: a, from: "1", to: "6", amount: 4}, expect: {type: 2PC-PREPARED, tx: a, leg.account: "6", leg.previous: 0, leg.version: 1, leg.balance: 14}, requirement: vote}
  - {at: n1, raw: {type: 2PC-PREPARE, tx: a, from: "1", to: "6", amount: 4}, expect: *debit, requirement: vote}
  - {at: n1, raw: {type: 2PC-PREPARE, tx: b, from: "1", to: "7", amount: 1}, expect: {code: 14}, requirement: vote-to-abort}
  - {at: n2, raw: {type: 2PC-PREPARE, tx: c, from: "2", to: "6", amount: 1}, expect: {code: 14}, requirement: vote-to-abort}
  - {at: n1, raw: {type: transfer, tx: d, from: "1", to: "3", amount: 1}, expect: {code: 14}, requirement: lock-conflict}
  - {at: n2, raw: {type: transfer, tx: e, from: "7", to: "6", amount: 1}, expect: {code: 14}, requirement: lock-conflict}
  - {at: n1, raw: {type: balance, account: "1", read: latest}, expect: {code: 30}, requirement: locked-read}
  - {at: n2, raw: {type: balance, account: "6", read: latest}, expect: {code: 30}, requirement: locked-read}
  - {at: n2, balance-copy: {account: 6}, expect: {anyOf: [{version: 0, balance: 10}, {code: 30}]}, requirement: copy-read}
  - at: n1
    raw: {type: dump}
    expect: {anyOf: [{held.length: 1, held.0.tx: a, held.0.account: "1", held.0.change: -4}, {more: true}, {code: 10}]}
    requirement: held-changes
  - at: n2
    raw: {type: dump}
    expect: {anyOf: [{held.length: 1, held.0.tx: a, held.0.account: "6", held.0.change: 4}, {more: true}, {code: 10}]}
    requirement: held-changes
  - {at: n1, raw: {type: outcome, tx: a}, expect: {anyOf: [{outcome: unknown}, {code: 10}]}, requirement: outcome-truthful}
  - {at: n1, raw: {type: 2PC-COMMIT, tx: a, from: "1", to: "6", amount: 4}, expect: {type: 2PC-ACK, tx: a}, requirement: acknowledgment}
  - {at: n2, raw: {type: 2PC-COMMIT, tx: a, from: "1", to: "6", amount: 4}, expect: {type: 2PC-ACK, tx: a}, requirement: acknowledgment}
  - {at: n2, raw: {type: 2PC-COMMIT, tx: a, from: "1", to: "6", amount: 4}, expect: {type: 2PC-ACK, tx: a}, requirement: acknowledgment}
  - {at: n1, balance: {account: 1}, expect: {version: 2, balance: 5}, requirement: acknowledgment}
  - {at: n2, balance: {account: 6}, expect: {version: 1, balance: 14}, requirement: acknowledgment}
  - {at: n1, raw: {type: 2PC-ABORT, tx: a, from: "1", to: "6", amount: 4}, expect: {code: 22}, requirement: opposite-decision}
  - {at: n1, raw: {type: 2PC-PREPARE, tx: b, from: "1", to: "7", amount: 1}, expect: {code: 14}, requirement: retry}
  - {at: n1, raw: {type: transfer, tx: d, from: "1", to: "3", amount: 1}, expect: {code: 14}, requirement: retry}
  - {at: n1, raw: {type: 2PC-ABORT, tx: b, from: "1", to: "7", amount: 1}, expect: {type: 2PC-ACK, tx: b}, requirement: acknowledgment}
  - {at: n1, raw: {type: 2PC-PREPARE, tx: f, from: "1", to: "7", amount: 6}, expect: {type: 2PC-REFUSED, result: refused, tx: f, account: "1", version: 2, balance: 5}, requirement: vote-to-abort}
  - {at: n2, raw: {type: 2PC-PREPARE, tx: f, from: "1", to: "7", amount: 6}, expect: {type: 2PC-PREPARED, tx: f, leg.account: "7", leg.previous: 0, leg.version: 1, leg.balance: 16}, requirement: vote}
  - {at: n1, raw: {type: 2PC-ABORT, tx: f, from: "1", to: "7", amount: 6}, expect: {type: 2PC-ACK, tx: f}, requirement: acknowledgment}
  - {at: n2, raw: {type: 2PC-ABORT, tx: f, from: "1", to: "7", amount: 6}, expect: {type: 2PC-ACK, tx: f}, requirement: acknowledgment}
  - {at: n2, raw: {type: 2PC-COMMIT, tx: f, from: "1", to: "7", amount: 6}, expect: {code: 22}, requirement: opposite-decision}
  - {at: n1, balance: {account: 1}, expect: {version: 2, balance: 5}, requirement: acknowledgment}
  - {at: n2, balance: {account: 7}, expect: {version: 0, balance: 10}, requirement: acknowledgment}
checks: [protocol]
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
