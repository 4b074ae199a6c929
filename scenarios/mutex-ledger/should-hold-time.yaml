# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 stays in the critical section for two seconds before it appends, so its block reaches n2 just after that. Only virtual time is exact enough.
scenario: the critical section lasts holdMs
system: mutex-ledger
host: sim
config: {initialBalance: 10, holdMs: 2000}
steps:
  - together:
      - {at: n1, transfer: {to: n2, amount: 3}, expect: ok}
      - {at: n2, balance: {}, after: 1900ms, expect: {balance: 10}, requirement: hold-time}
      - {at: n2, balance: {}, after: 2500ms, expect: {balance: 13}, requirement: hold-time}
