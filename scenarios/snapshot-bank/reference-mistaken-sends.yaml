# yaml-language-server: $schema=../../specs/scenario.schema.json
# A negative amount, an unknown recipient and a send to the node itself are errors and change nothing. Sending the whole
# balance is allowed. Sending more is refused, and the reply has the current balance.
scenario: invalid sends are rejected
system: snapshot-bank
nodes: {count: 2}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: -5}}, expect: fail, requirement: invalid-send}
  - {client: c1, at: n1, do: {send: {to: n9, amount: 1}}, expect: fail, requirement: unknown-recipient}
  - {client: c1, at: n1, do: {send: {to: n1, amount: 1}}, expect: fail, requirement: unknown-recipient}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 11}}, expect: refused, requirement: refusal}
  - {client: c1, at: n1, do: balance, expect: {balance: 10}}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}, expect: {result: applied, balance: 0}, requirement: refusal}
  - {until: settled}
  - {client: c2, at: n2, do: balance, expect: {balance: 20}, requirement: credit}
  - {client: c2, at: n2, do: {snapshot: {snapshot: s1}}, expect: ok, requirement: start-snapshot}
finally: {balances: {n1: 0, n2: 20}}
requirements: [invalid-send, unknown-recipient, refusal, debit, credit, start-snapshot, first-token, record-state, money-conserved, vector-clocks]
