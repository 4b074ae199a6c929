# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each field of a reply has one correct value. A retry gets the same reply at the same branch, and the current balance at another.
# Neither a refusal nor an error takes a sequence number.
scenario: replies and error codes
system: branch-bank
config: {initialBalance: 100}
steps:
  - {at: n1, deposit: {amount: 40, tx: a, request: 7}, expect: &first {result: applied, write.0: n1, write.1: 1, balance: 140, seen.n1: 1}, requirement: applied-reply}
  - {at: n1, withdraw: {amount: 141, tx: b}, expect: &refusal {result: refused, balance: 140, seen.n1: 1}, requirement: refusal}
  - {at: n1, withdraw: {amount: 0}, expect: {code: 12}, requirement: invalid-write}
  - {at: n1, withdraw: {amount: 30, tx: c, request: 0}, expect: {write.0: n1, write.1: 2, balance: 110, seen.n1: 2}, requirement: write-id}
  - {at: n2, deposit: {amount: 50, tx: d}, expect: {write.0: n2, write.1: 1, balance: 160, seen.n1: 2, seen.n2: 1}, requirement: applied-reply}
  - until: settled
  - {at: n1, deposit: {amount: 41, tx: a}, expect: {code: 12}, requirement: reused-tx}
  - {at: n1, withdraw: {amount: 40, tx: a}, expect: {code: 12}, requirement: reused-tx}
  - {at: n1, withdraw: {amount: 1, tx: b}, expect: {code: 12}, requirement: reused-tx}
  - {at: n1, deposit: {amount: 141, tx: b}, expect: {code: 12}, requirement: reused-tx}
  - {at: n1, deposit: {amount: 40, tx: a}, expect: *first, requirement: retry}
  - {at: n1, withdraw: {amount: 141, tx: b}, expect: *refusal, requirement: retry}
  - {at: n2, deposit: {amount: 41, tx: a}, expect: {code: 12}, requirement: reused-tx}
  - {at: n2, deposit: {amount: 30, tx: c}, expect: {code: 12}, requirement: reused-tx}
  - {at: n3, deposit: {amount: 40, tx: a, request: 7}, expect: {result: applied, write.0: n1, write.1: 1, balance: 160, seen.n1: 2, seen.n2: 1}, requirement: retry-elsewhere}
  - {at: n3, withdraw: {amount: 155, tx: e, request: 0}, expect: {write.0: n3, write.1: 1, balance: 5}, requirement: write-id}
  - {at: n3, withdraw: {amount: 30, tx: c, request: 0}, expect: {result: applied, write.0: n1, write.1: 2, balance: 5}, requirement: retry-elsewhere}
  - {at: n2, query: {request: 9}, expect: {balance: 5, seen.n1: 2, seen.n2: 1, seen.n3: 1}, requirement: hold}
  - {at: n2, raw: {type: outcome, tx: a}, client: r1, expect: {anyOf: [{outcome: applied}, {code: 10}]}, requirement: outcome}
  - {at: n2, raw: {type: outcome, tx: b}, client: r1, expect: {anyOf: [{outcome: unknown}, {code: 10}]}, requirement: outcome}
  - at: n2
    raw: {type: dump}
    client: r1
    expect: {anyOf: [{accounts.length: 1, accounts.0.version: 4, accounts.0.balance: 5, accounts.0.seen.n1: 2, accounts.0.seen.n2: 1, accounts.0.seen.n3: 1}, {code: 10}]}
    requirement: dump
emits:
  - {message: propagate_deposit, from: n1, having: {tx: a}, expect: {request: 7}, requirement: request-number}
  - {message: propagate_withdraw, from: n1, having: {tx: c}, expect: {request: 0}, requirement: request-number}
  # A node may report some kinds of event and not others.
  - {event: receive, node: n3, having: {interface: deposit}, expect: {request: 7}, count: {between: [0, 9]}, requirement: request-number}
  - {event: receive, node: n3, having: {interface: withdraw}, expect: {request: 0}, count: {between: [0, 9]}, requirement: request-number}
  - {event: receive, node: n2, having: {interface: query}, expect: {request: 9}, count: {between: [0, 9]}, requirement: request-number}
  - {message: propagate_withdraw, from: n3, expect: {by: n3, seq: 1, seen.n1: 2, seen.n2: 1}, requirement: dependencies}
  - {message: propagate_deposit_ok, from: n3, to: n1, expect: {by: n1, seq: 1}, requirement: acknowledgment}
  - {message: propagate_withdraw_ok, from: n3, to: n1, expect: {by: n1, seq: 2}, requirement: acknowledgment}
finally: {balances: {joint: 5}}
limits: {timeout: 10s}
