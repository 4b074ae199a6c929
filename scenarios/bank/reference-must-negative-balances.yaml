# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node gets a transfer that its source does not cover. One of them is from an account that is already overdrawn.
scenario: overdrafts are allowed with negativeBalances
system: bank
config: {accounts: 5, initialBalance: 20, negativeBalances: true}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - {at: n1, transfer: {from: a1, to: a2, amount: 21}, expect: &applied {anyOf: [{result: applied}, {code: 11}, info]}, requirement: overdraft-allowed}
  - {at: n2, transfer: {from: a1, to: a3, amount: 5}, expect: *applied, requirement: overdraft-allowed}
  - {at: n3, transfer: {from: a4, to: a1, amount: 100}, expect: *applied, requirement: overdraft-allowed}
  - {at: n2, balance: {account: a4}}
  - {at: n1, read: {}}
