# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 holds c1's query for a write of n3, and then five requests for a write of n1. That write arrives first, so n2 serves the five in
# order of arrival while the query still waits. One of them reuses the ID of another, and one retries the awaited write.
scenario: held requests are served in order of arrival
system: branch-bank
config: {initialBalance: 1}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2, n3]]}}, as: from-n1}
  - {fault: {partition: {oneWay: [[n3], [n1, n2]]}}, as: from-n3}
  - {client: c1, at: n3, deposit: {amount: 100}, expect: ok}
  - {client: c2, at: n1, deposit: {amount: 9, tx: a}, expect: ok}
  - together:
      - {client: c3, at: n1, query: {}, expect: {balance: 10}}
      - {client: c4, at: n1, query: {}, expect: {balance: 10}}
      - {client: c5, at: n1, query: {}, expect: {balance: 10}}
      - {client: c6, at: n1, query: {}, expect: {balance: 10}}
  - {client: c1, at: n2, query: {}, background: true, expect: {seen.n3: 1}, requirement: hold}
  - wait: 300ms
  - {client: c2, at: n2, withdraw: {amount: 7, tx: b, request: 4}, background: true, expect: {result: applied, balance: 3}, requirement: arrival-order}
  - wait: 300ms
  - {client: c3, at: n2, withdraw: {amount: 8}, background: true, expect: {result: refused, balance: 3}, requirement: arrival-order}
  - {client: c4, at: n2, query: {}, background: true, expect: {balance: 3}, requirement: arrival-order}
  - {client: c5, at: n2, withdraw: {amount: 50, tx: b}, background: true, expect: {code: 12}, requirement: reused-tx}
  - {client: c6, at: n2, deposit: {amount: 9, tx: a}, background: true, expect: {write.0: n1, write.1: 1, balance: 3}, requirement: retry-elsewhere}
  - wait: 300ms
  - heal: from-n1
  - {client: c4, at: n2, query: {}, expect: {balance: 3}, requirement: serve-others}
  - {client: c3, at: n2, query: {}, expect: {balance: 3}}
  - {client: c6, at: n2, query: {}, expect: {balance: 3}}
  - heal: from-n3
emits:
  - {message: propagate_withdraw, from: n2, expect: {request: 4}, requirement: request-number}
finally: {balances: {joint: 103}}
limits: {timeout: 10s}
