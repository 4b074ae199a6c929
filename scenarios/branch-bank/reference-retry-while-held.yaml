# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 holds two copies of a deposit and two withdrawals that together exceed the balance. When the missing write arrives,
# n2 must apply the deposit once, reply to both copies, and refuse one of the withdrawals.
scenario: request is retried while it is held
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}}, as: split}
  - {client: c1, at: n1, do: {deposit: {amount: 40}}, expect: {balance: 140}}
  - {client: c2, at: n1, do: query, expect: {balance: 140}}
  - {client: c3, at: n1, do: query, expect: {balance: 140}}
  - {client: c4, at: n1, do: query, expect: {balance: 140}}
  - {fault: {partition: {oneWay: [[n1], [n2]]}, for: 500ms}}
  - {heal: split}
  - together:
      - {client: c1, at: n2, do: {deposit: {amount: 5, tx: a}}, expect: ok, requirement: every-copy}
      - {client: c2, at: n2, do: {deposit: {amount: 5, tx: a}}, expect: ok, requirement: every-copy}
      - {client: c3, at: n2, do: {withdraw: {amount: 90}}, expect: {anyOf: [ok, refused]}}
      - {client: c4, at: n2, do: {withdraw: {amount: 90}}, expect: {anyOf: [ok, refused]}}
finally: {balances: {joint: 55}}
limits: {timeout: 10s}
requirements: [retry, every-copy, refusal]
