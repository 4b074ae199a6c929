# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 consumes single messages, and then all that are left. Its second `receiveAll` is still at work when `keep` arrives.
scenario: receive, receiveAll and keep
system: snapshot-bank
config: {manual: true, initialBalance: 20}
steps:
  - {at: n1, receive: {}, expect: {code: 22}, requirement: receive-empty}
  - {at: n2, send: {to: n1, amount: 5, tx: a}, expect: ok}
  - {at: n2, snapshot: {snapshot: s1}, expect: ok}
  - {at: n2, send: {to: n1, amount: 2}, expect: ok}
  - {at: n2, send: {to: n1, amount: 1}, expect: ok}
  - until: settled
  - {at: n1, balance: {}, expect: {version: 0, balance: 20}, requirement: manual}
  - {at: n1, receive: {from: n3}, expect: {code: 22}, requirement: receive-empty}
  - {at: n1, receive: {}, expect: {message: Transfer, from: n2, amount: 5, tx: a, account: n1, version: 1, balance: 25}, requirement: receive-reply}
  - {at: n1, receive: {from: n2}, expect: {message: SnapshotToken, from: n2, snapshot: s1, account: n1, version: 1, balance: 25}, requirement: receive-reply}
  - {at: n1, snapshot: {snapshot: s1}, expect: {code: 21}, requirement: foreign-snapshot}
  - {at: n1, receiveAll: {}, expect: ok}
  - {at: n1, balance: {}, expect: {balance: 28}, requirement: receive-all}
  - {at: n1, receiveAll: {}, expect: ok, requirement: receive-all}
  - {at: n3, send: {to: n1, amount: 3}, expect: ok}
  - until: settled
  - {at: n1, balance: {}, expect: {balance: 31}, requirement: receive-all}
  - {at: n1, keep: {}, expect: ok}
  - {at: n2, send: {to: n1, amount: 1}}
  - {at: n3, send: {to: n1, amount: 1}}
  - {at: n2, send: {to: n1, amount: 1}}
  - {at: n3, send: {to: n1, amount: 1}}
  - {at: n2, send: {to: n1, amount: 1}}
  - {at: n3, send: {to: n1, amount: 1}}
  - {at: n2, send: {to: n1, amount: 1}}
  - {at: n3, send: {to: n1, amount: 1}}
  - until: settled
  - {at: n1, balance: {}, expect: {balance: 31}, requirement: keep}
  - together:
      - {client: c2, at: n1, receiveAll: {}, expect: ok, requirement: receive-all}
      - {client: c1, at: n1, keep: {}, after: 1ms, expect: ok, requirement: keep}
      - {client: c1, at: n1, balance: {}, after: 1ms, expect: {balance: 39}, requirement: keep}
  - {at: n1, receiveAll: {}, expect: ok}
  - {at: n2, receiveAll: {}, expect: ok}
  - {at: n3, receiveAll: {}, expect: ok}
  - until: settled
  - {at: n1, collect: {}, expect: {snapshot: s1, balance: 25}}
finally: {balances: {n1: 39, n2: 8, n3: 13}}
limits: {timeout: 10s}
