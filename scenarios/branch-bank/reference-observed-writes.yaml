# yaml-language-server: $schema=../../specs/scenario.schema.json
# Four customers observe c1's withdrawal at n2: by a query, a refusal, or the reply to a write. Then they move to n3,
# which lacks it. n3 must hold all four requests and serve them all. This tests monotonic reads and writes-follow-reads.
scenario: requests wait for writes that the customer only saw
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: {oneWay: [[n1], [n3]]}}, as: split}
  - {client: c1, at: n1, do: {withdraw: {amount: 60}}, expect: {result: applied}}
  - {client: c1, at: n2, do: query, expect: {balance: 40}, requirement: read-your-writes}
  - {client: c2, at: n2, do: query, expect: {balance: 40}}
  - {client: c3, at: n2, do: {withdraw: {amount: 70}}, expect: {result: refused, balance: 40}, requirement: refusal}
  - {client: c4, at: n2, do: query, expect: {balance: 40}}
  - {client: c5, at: n2, do: {deposit: {amount: 1}}, expect: {balance: 41}}
  - {fault: {partition: {oneWay: [[n1], [n3]]}, for: 500ms}}
  - {heal: split}
  - together:
      - {client: c2, at: n3, do: query, expect: {balance: {between: [40, 43]}}, requirement: hold}
      - {client: c3, at: n3, do: {withdraw: {amount: 70}}, expect: refused, requirement: hold}
      - {client: c4, at: n3, do: {deposit: {amount: 2}}, expect: {balance: {between: [42, 43]}}, requirement: hold}
      - {client: c5, at: n3, do: query, expect: {balance: {between: [41, 43]}}, requirement: hold}
finally: {balances: {joint: 43}}
limits: {timeout: 10s}
requirements: [hold, monotonic-reads, writes-follow-reads]
