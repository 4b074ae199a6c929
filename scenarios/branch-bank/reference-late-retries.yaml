# yaml-language-server: $schema=../../specs/scenario.schema.json
# Requests are retried after the balance has changed. The same branch must repeat its first reply, even a refusal that
# the balance would now cover. Another branch must recognize the write. An ID that is reused for something else is an
# error.
scenario: requests are retried later and elsewhere
system: branch-bank
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {withdraw: {amount: 70, tx: a}}, expect: {result: applied, balance: 30}}
  - {client: c1, at: n1, do: {withdraw: {amount: 70, tx: a}}, as: uncovered-retry, expect: {result: applied, balance: 30}, requirement: retry}
  - {client: c1, at: n1, do: {withdraw: {amount: 50, tx: b}}, expect: refused, requirement: refusal}
  - {client: c1, at: n2, do: {deposit: {amount: 200, tx: c}}, expect: {balance: 230}}
  - {client: c1, at: n1, do: {deposit: {amount: 200, tx: c}}, as: deposit-elsewhere, expect: {result: applied, balance: 230}, requirement: retry-elsewhere}
  - {client: c1, at: n3, do: {withdraw: {amount: 70, tx: a}}, as: withdrawal-elsewhere, expect: {result: applied, balance: 230}, requirement: retry-elsewhere}
  - {client: c1, at: n1, do: {withdraw: {amount: 50, tx: b}}, as: refused-retry, expect: {result: refused, balance: 30}, requirement: retry}
  - {client: c1, at: n1, do: {withdraw: {amount: 70, tx: a}}, as: applied-retry, expect: {result: applied, balance: 30}, requirement: retry}
  - {client: c1, at: n1, do: {withdraw: {amount: 71, tx: a}}, as: other-amount, expect: fail, requirement: reused-tx}
  - {client: c1, at: n1, do: {deposit: {amount: 70, tx: a}}, as: other-operation, expect: fail, requirement: reused-tx}
  - {client: c1, at: n3, do: query, expect: {balance: 230}}
finally: {balances: {joint: 230}}
limits: {timeout: 10s}
requirements: [retry, retry-elsewhere, reused-tx]
