# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transaction ID is reused with another amount, with another recipient, and from another account. Each reuse must get
# a definite error. n3 finds the ID only inside the critical section, because the block reaches it late, and must still
# release.
scenario: transaction ID is reused
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {fault: {partition: {oneWay: [[n1], [n3]]}, only: {message: BLOCK}}, as: block}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 3, tx: a}}, expect: ok}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4, tx: a}}, as: other-amount, expect: fail, requirement: reused-tx}
  - {client: c1, at: n1, do: {transfer: {to: n3, amount: 3, tx: a}}, as: other-recipient, expect: fail, requirement: reused-tx}
  - {fault: {partition: {oneWay: [[n1], [n3]]}, for: 300ms}}
  - {heal: block}
  - {client: c3, at: n3, do: {transfer: {to: n2, amount: 3, tx: a}}, as: other-account, expect: fail, requirement: foreign-tx}
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 1}}, expect: ok}
  - {client: c3, at: n3, do: {transfer: {to: n1, amount: 2}}, expect: ok}
finally: {balances: {n1: 9, n2: 12, n3: 9}}
limits: {timeout: 10s}
requirements: [release, exactly-once]
