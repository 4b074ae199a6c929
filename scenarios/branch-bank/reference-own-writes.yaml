# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 moves to a branch that lacks its last write, three times: to query, to withdraw money that only that write covers,
# and to deposit. Each request must wait. This tests read-your-writes and monotonic writes.
scenario: every kind of request waits for the customer's writes
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}}, as: first}
  - {client: c1, at: n1, do: {deposit: {amount: 10}}, expect: {balance: 110}}
  - {fault: {partition: {oneWay: [[n1], [n2]]}, for: 300ms}}
  - {heal: first}
  - {client: c1, at: n2, do: query, expect: {balance: 110}, requirement: hold}
  - {fault: {partition: {oneWay: [[n2], [n3]]}}, as: second}
  - {client: c1, at: n2, do: {deposit: {amount: 20}}, expect: {balance: 130}}
  - {fault: {partition: {oneWay: [[n2], [n3]]}, for: 300ms}}
  - {heal: second}
  - {fault: {partition: {oneWay: [[n3], [n1]]}}, as: third}
  - {client: c1, at: n3, do: {withdraw: {amount: 125}}, expect: {result: applied, balance: 5}, requirement: hold}
  - {fault: {partition: {oneWay: [[n3], [n1]]}, for: 300ms}}
  - {heal: third}
  - {client: c1, at: n1, do: {deposit: {amount: 40}}, expect: {balance: 45}, requirement: hold}
finally: {balances: {joint: 45}}
limits: {timeout: 10s}
requirements: [hold, read-your-writes, monotonic-writes]
