# yaml-language-server: $schema=../../specs/scenario.schema.json
# Zero and negative amounts are invalid: each gets a definite error and changes nothing. A withdrawal that exceeds the
# balance is different: it gets a successful reply with the result "refused".
scenario: invalid amounts are rejected
system: branch-bank
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 0}}, expect: fail, requirement: invalid-write}
  - {client: c1, at: n2, do: {deposit: {amount: -5}}, expect: fail, requirement: invalid-write}
  - {client: c1, at: n3, do: {withdraw: {amount: -5}}, expect: fail, requirement: invalid-write}
  - {client: c1, at: n1, do: {withdraw: {amount: 101}}, expect: refused, requirement: refusal}
  - {client: c1, at: n2, do: {withdraw: {amount: 100}}, expect: {result: applied, balance: 0}, requirement: refusal}
  - {client: c1, at: n3, do: query, expect: {balance: 0}}
finally: {balances: {joint: 0}}
requirements: [invalid-write, refusal, clock-on-receipt, clock-on-send, clocks-increase, money-conserved]
