# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each field of a reply has one correct value, and a retry gets the same reply although the accounts have changed since. An invalid or
# conflicting transfer gets its own error code, also while the node cannot reach the others.
scenario: replies and error codes
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - at: n2
    transfer: {to: n1, amount: 3, tx: a}
    expect: &first {legs.0.account: n2, legs.0.previous: 0, legs.0.version: 1, legs.0.balance: 7, legs.1.account: n1, legs.1.previous: 0, legs.1.version: 1, legs.1.balance: 13}
    requirement: legs
  - at: n2
    transfer: {to: n3, amount: 1, tx: b}
    expect: {account: n2, legs.0.previous: 1, legs.0.version: 2, legs.0.balance: 6, legs.1.previous: 0, legs.1.version: 1, legs.1.balance: 11}
    requirement: legs
  - {at: n2, transfer: {to: n1, amount: 7, tx: c}, expect: {result: refused, account: n2, version: 2, balance: 6}, requirement: refusal}
  - {at: n2, transfer: {to: n1, amount: 3, tx: a}, expect: *first, requirement: retry}
  - {at: n2, transfer: {to: n1, amount: 4, tx: a}, expect: {code: 12}, requirement: reused-tx}
  - {at: n2, transfer: {to: n3, amount: 3, tx: a}, expect: {code: 12}, requirement: reused-tx}
  - {at: n2, transfer: {to: n1, amount: 1, tx: c}, expect: {code: 12}, requirement: reused-tx}
  - {at: n3, transfer: {to: n1, amount: 3, tx: a}, expect: {code: 30}, requirement: foreign-tx}
  - {at: n3, transfer: {to: n1, amount: 99, tx: b}, expect: {code: 30}, requirement: foreign-tx}
  - until: settled
  - {at: n1, raw: {type: outcome, tx: b}, client: r1, expect: {anyOf: [{outcome: applied}, {code: 10}]}, requirement: outcome}
  - {at: n1, raw: {type: outcome, tx: c}, client: r1, expect: {anyOf: [{outcome: unknown}, {code: 10}]}, requirement: outcome}
  - {at: n3, raw: {type: outcome, tx: a}, client: r1, expect: {anyOf: [{outcome: applied}, {code: 10}]}, requirement: outcome}
  - {fault: {partition: {isolate: n1}}, as: isolation}
  - {at: n1, balance: {}, expect: {account: n1, version: 1, balance: 13}, requirement: local-balance}
  - {at: n1, transfer: {to: n1, amount: 1}, expect: {code: 12}, requirement: invalid-transfer}
  - {at: n1, transfer: {to: n9, amount: 1}, expect: {code: 12}, requirement: invalid-transfer}
  - {at: n1, transfer: {to: n2, amount: 0}, expect: {code: 12}, requirement: invalid-transfer}
  - {at: n1, transfer: {to: n2, amount: 1}, client: c2, background: true, expect: ok}
  - wait: 50ms
  - {at: n1, transfer: {to: n2, amount: -1}, expect: {code: 12}, requirement: invalid-transfer}
  - {at: n1, balance: {}, expect: {balance: 13}, requirement: local-balance}
  - heal: isolation
finally: {balances: {n1: 12, n2: 7, n3: 11}}
limits: {timeout: 10s}
