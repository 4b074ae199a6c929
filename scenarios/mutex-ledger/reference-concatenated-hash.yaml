# yaml-language-server: $schema=../../specs/scenario.schema.json
# The configuration selects the hash profile "concatenation". Every node must use it, both for its own blocks and to
# verify those that it receives.
scenario: blocks are hashed by concatenation
system: mutex-ledger
config: {initialBalance: 10, hashProfile: concatenation}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, expect: ok}
  - {client: c3, at: n3, do: {transfer: {to: n1, amount: 7}}, expect: ok}
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 12}}, expect: ok}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 1}}, expect: ok}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 1}}, expect: ok}
  - {client: c2, at: n2, do: balance, expect: {balance: 0}}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 1}}, expect: refused}
finally: {balances: {n1: 15, n2: 0, n3: 15}}
limits: {timeout: 10s}
requirements: [hash]
