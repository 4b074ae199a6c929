# yaml-language-server: $schema=../../specs/scenario.schema.json
# The accounts start with different balances, one of them zero. Amounts exceed 32 bits. One transaction ID has more
# UTF-8 bytes than characters, which matters for the lengths in the hashed text.
scenario: large amounts and non-ASCII transaction IDs
system: mutex-ledger
config: {initialBalance: {n1: 9000000000000, n2: 0, n3: 7}}
steps:
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 1}}, expect: {result: refused, balance: 0}, requirement: initial-balance}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 5000000000001}}, expect: ok, requirement: large-integers}
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5000000000000, tx: café-€1}}, expect: ok}
  - {client: c3, at: n3, do: {transfer: {to: n1, amount: 7}}, expect: ok}
  - {client: c3, at: n3, do: {transfer: {to: n1, amount: 5000000000001}}, expect: {result: refused, balance: 5000000000000}, requirement: large-integers}
  - {client: c3, at: n3, do: balance, expect: {balance: 5000000000000}, requirement: large-integers}
  - {client: c2, at: n2, do: balance, expect: {balance: 1}}
finally: {balances: {n1: 4000000000006, n2: 1, n3: 5000000000000}}
limits: {timeout: 10s}
requirements: [initial-balance, hash]
