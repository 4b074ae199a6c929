# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each field of a reply has one correct value, and a retry gets the same reply although the account has changed since. Each invalid
# request gets its own error code. n3 stays cut off while the first snapshot is in progress.
scenario: replies and error codes
system: snapshot-bank
config: {initialBalance: 10}
steps:
  - {at: n1, balance: {}, expect: {account: n1, version: 0, balance: 10}, requirement: version}
  - {at: n1, send: {to: n2, amount: 3, tx: a}, expect: &first {result: applied, account: n1, previous: 0, version: 1, balance: 7}, requirement: version}
  - {at: n1, send: {to: n2, amount: 8, tx: b}, expect: &refusal {result: refused, account: n1, version: 1, balance: 7}, requirement: refusal}
  - {at: n3, send: {to: n1, amount: 5}, expect: ok}
  - until: settled
  - {at: n1, send: {to: n3, amount: 1}, expect: {previous: 2, version: 3, balance: 11}, requirement: version}
  - {at: n1, send: {to: n2, amount: 4, tx: a}, expect: {code: 12}, requirement: reused-tx}
  - {at: n1, send: {to: n3, amount: 3, tx: a}, expect: {code: 12}, requirement: reused-tx}
  - {at: n1, send: {to: n2, amount: 1, tx: b}, expect: {code: 12}, requirement: reused-tx}
  - {at: n1, send: {to: n2, amount: 3, tx: a}, expect: *first, requirement: retry}
  - {at: n1, send: {to: n2, amount: 8, tx: b}, expect: *refusal, requirement: retry}
  - {at: n1, send: {to: n1, amount: 1}, expect: {code: 1}, requirement: unknown-recipient}
  - {at: n1, send: {to: n9, amount: 1}, expect: {code: 1}, requirement: unknown-recipient}
  - {at: n1, send: {to: n9, amount: 99}, expect: {code: 1}, requirement: unknown-recipient}
  - {at: n1, send: {to: constructor, amount: 1}, expect: {code: 1}, requirement: unknown-recipient}
  - {at: n1, send: {to: n9, amount: 0}, expect: {code: 12}, requirement: invalid-send}
  - {at: n1, send: {to: n1, amount: -1}, expect: {code: 12}, requirement: invalid-send}
  - {at: n1, raw: {type: send, to: n9, amount: 1}, client: r1, expect: {code: 12}, requirement: invalid-send}
  - {at: n1, receive: {}, expect: {code: 10}, requirement: not-manual}
  - {at: n1, receiveAll: {}, expect: {code: 10}, requirement: not-manual}
  - {at: n1, keep: {}, expect: {code: 10}, requirement: not-manual}
  - {at: n1, create: {}, expect: ok, requirement: second-create}
  - {at: n2, raw: {type: outcome, tx: a}, client: r1, expect: {anyOf: [{outcome: unknown}, {code: 10}]}, requirement: outcome}
  - {at: n1, raw: {type: dump}, client: r1, expect: {anyOf: [{accounts.length: 1, accounts.0.account: n1, accounts.0.version: 3}, {code: 10}]}, requirement: dump}
  - {at: n1, collect: {}, expect: {code: 11}, requirement: collect-incomplete}
  - {at: n1, collect: {snapshot: constructor}, expect: {code: 11}, requirement: collect-incomplete}
  - {fault: {partition: {isolate: n3}}, as: isolation}
  - {at: n3, send: {to: n1, amount: 2}, expect: ok}
  - {at: n1, snapshot: {snapshot: __proto__}, expect: {snapshot: __proto__}, requirement: any-name}
  - {at: n1, collect: {snapshot: __proto__}, expect: {code: 11}, requirement: collect-incomplete}
  - {at: n1, collect: {}, expect: {code: 11}, requirement: collect-incomplete}
  - {at: n1, balance: {}, expect: {version: 3, balance: 11}, requirement: local-balance}
  - {at: n3, balance: {}, expect: ok, requirement: local-balance}
  - heal: isolation
  - until: settled
  - {at: n2, snapshot: {snapshot: __proto__}, expect: {code: 21}, requirement: foreign-snapshot}
  - {at: n2, snapshot: {snapshot: 'État 1'}, expect: {snapshot: 'État 1'}, requirement: any-name}
  - {at: n2, send: {to: n3, amount: 1}, expect: ok}
  - {at: n2, snapshot: {snapshot: 'état 1'}, expect: {snapshot: 'état 1'}, requirement: any-name}
  - until: settled
  - {at: n2, collect: {snapshot: 'État 1'}, expect: {snapshot: 'État 1', balance: 13}, requirement: any-name}
  - {at: n2, collect: {snapshot: 'état 1'}, expect: {snapshot: 'état 1', balance: 12}, requirement: any-name}
  - at: n1
    collect: {snapshot: __proto__}
    expect:
      anyOf:
        - {account: n1, balance: 11, channels.length: 2, channels.0.from: n2, channels.0.amount: 0, channels.1.from: n3, channels.1.amount: 2}
        - {account: n1, balance: 11, channels.length: 2, channels.0.from: n3, channels.0.amount: 2, channels.1.from: n2, channels.1.amount: 0}
    requirement: collect
finally: {balances: {n1: 13, n2: 12, n3: 5}}
limits: {timeout: 10s, quiet: 1s}
