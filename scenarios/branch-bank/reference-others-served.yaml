# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1's withdrawal is held at n2 until c1 times out. n2 must serve c2 in the meantime. It must check the withdrawal
# against the balance at the time when it serves it, and apply it once the missing deposit arrives.
scenario: held request does not block other customers
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}}, as: split}
  - {client: c1, at: n1, do: {deposit: {amount: 40}}, expect: {balance: 140}}
  - {client: c1, at: n2, do: {withdraw: {amount: 130}}, as: held, expect: info}
  - {client: c2, at: n2, do: query, expect: {balance: 100}}
  - {client: c2, at: n2, do: {deposit: {amount: 1}}, expect: {balance: 101}}
  - {heal: split}
finally: {balances: {joint: 11}}
limits: {timeout: 3s}
requirements: [serve-others]
