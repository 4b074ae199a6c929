# yaml-language-server: $schema=../../specs/scenario.schema.json
# The accounts have names of their own and different balances, one of them zero. Each node gets requests for an account that does not
# exist, and one account pays itself.
scenario: named, empty and unknown accounts
system: bank
config: {balances: {zoë: 7, "0": 0, b: 30, B: 3}}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - {at: n1, balance: {account: "0"}}
  - {at: n2, transfer: {from: "0", to: b, amount: 1}}
  - {at: n3, transfer: {from: b, to: "0", amount: 12}}
  - {at: n3, transfer: {from: zoë, to: B, amount: 7}}
  - {at: n3, balance: {account: zoë}}
  - {at: n1, transfer: {from: b, to: a1, amount: 1}, expect: &invalid {code: {oneOf: [20, 12, 11]}}, requirement: invalid-request}
  - {at: n2, transfer: {from: a1, to: b, amount: 1}, expect: *invalid, requirement: invalid-request}
  - {at: n3, balance: {account: a1}, expect: *invalid, requirement: invalid-request}
  - {at: n2, transfer: {from: b, to: B, amount: 0}, expect: *invalid, requirement: invalid-request}
  - {at: n3, transfer: {from: b, to: B, amount: -2}, expect: *invalid, requirement: invalid-request}
  - {at: n1, balance: {account: constructor}, expect: *invalid, requirement: invalid-request}
  - {at: n2, transfer: {from: b, to: toString, amount: 1}, expect: *invalid, requirement: invalid-request}
  - {at: n1, transfer: {from: b, to: b, amount: 5}}
  - {at: n1, read: {}}
requirements: [initial-balances]
