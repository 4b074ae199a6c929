# yaml-language-server: $schema=../../specs/scenario.schema.json
# Transfers to the same account, to an unknown account, of zero, and of a negative amount are invalid. Each gets a
# definite error and leaves the ledger unchanged. A refusal is different: it is a successful reply that reports
# insufficient funds.
scenario: invalid transfers are rejected
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n1, amount: 1}}, expect: fail, requirement: invalid-transfer}
  - {client: c1, at: n1, do: {transfer: {to: n9, amount: 1}}, expect: fail, requirement: invalid-transfer}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 0}}, expect: fail, requirement: invalid-transfer}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: -5}}, expect: fail, requirement: invalid-transfer}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 11}}, expect: refused, requirement: refusal}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 10}}, expect: {result: applied}, requirement: refusal}
finally: {balances: {n1: 0, n2: 20, n3: 10}}
requirements: [invalid-transfer, refusal]
