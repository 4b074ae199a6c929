# yaml-language-server: $schema=../../specs/scenario.schema.json
# This shows what write sets are for. c1 deposits at n1, then queries n2 while the deposit is still in flight. n2 holds
# that query until it has the deposit. It replies to c2, which has seen no writes, immediately.
scenario: query waits for its session's write
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}}, as: split}
  - {client: c1, at: n1, do: {deposit: {amount: 40}}, expect: {balance: 140}}
  - {client: c2, at: n2, do: query, expect: {balance: 100}}
  - {fault: {partition: {oneWay: [[n1], [n2]]}, for: 250ms}}
  - {heal: split}
  - {client: c1, at: n2, do: query, expect: {balance: 140}, requirement: hold}
  - {client: c1, at: n3, do: {withdraw: {amount: 140}}, expect: {result: applied, balance: 0}, requirement: hold}
  - {client: c1, at: n2, do: {withdraw: {amount: 1}}, expect: refused, requirement: hold}
finally: {balances: {joint: 0}}
requirements: [hold, read-your-writes]
