# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two clients send transfers concurrently, so either can go first. Both orders are allowed, and each has its own final
# balances.
scenario: two concurrent transfers run in either order
system: mutex-ledger
seed: 4
config: {initialBalance: 10}
network: {delay: {exponential: 3ms}}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, as: t1, expect: ok}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 9}}, expect: {anyOf: [ok, refused]}}
      - {client: c2, at: n2, do: {transfer: {to: n1, amount: 5}}, expect: ok}
  - {until: settled}
  - {client: c1, at: n3, do: balance, expect: {balance: {between: [10, 19]}}}
finally:
  anyOf:
    - {balances: {n1: 11, n2: 9, n3: 10}}      # c1 came first and was refused
    - {balances: {n1: 2, n2: 9, n3: 19}}       # c2 came first
requirements: [mutual-exclusion]
