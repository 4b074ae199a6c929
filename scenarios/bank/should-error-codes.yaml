# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each kind of invalid request has a code of its own.
scenario: error 20 for an account, and 12 for an amount
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - {at: n1, transfer: {from: a1, to: a2, amount: 1}}
  - {at: n1, transfer: {from: a1, to: a9, amount: 1}, expect: {code: 20}, requirement: invalid-request-code}
  - {at: n2, balance: {account: a9}, expect: {code: 20}, requirement: invalid-request-code}
  - {at: n3, transfer: {from: a1, to: a2, amount: 0}, expect: {code: 12}, requirement: invalid-request-code}
  - {at: n1, read: {}}
