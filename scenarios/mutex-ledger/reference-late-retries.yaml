# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is retried while it is in progress, while it is queued, and after later transfers. Every copy must get the
# first reply. A refused transfer stays refused after the money has arrived.
scenario: transfers are retried at every stage
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {fault: {partition: {isolate: n1}, for: 300ms}}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 3, tx: a}}, expect: ok}
      - {client: c2, at: n1, do: {transfer: {to: n3, amount: 2, tx: b}}, expect: ok}
      - {client: c3, at: n1, do: {transfer: {to: n2, amount: 3, tx: a}}, expect: ok}
      - {client: c4, at: n1, do: {transfer: {to: n3, amount: 2, tx: b}}, expect: ok}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 8, tx: c}}, expect: refused}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 9}}, expect: ok}
  - {client: c1, at: n1, do: {transfer: {to: n3, amount: 1}}, expect: ok}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 8, tx: c}}, as: refused-retry, expect: {result: refused, balance: 5}}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 3, tx: a}}, as: applied-retry, expect: ok}
finally: {balances: {n1: 13, n2: 4, n3: 13}}
limits: {timeout: 10s}
requirements: [retry]
