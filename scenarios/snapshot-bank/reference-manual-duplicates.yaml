# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every message between nodes is duplicated and waits in its channel. receive must skip the copies and keep each channel
# in order. A waiting transfer is not in the balance, and after keep, new messages must wait again.
scenario: duplicates wait in manual channels
system: snapshot-bank
nodes: {count: 3}
config: {manual: true, initialBalance: 100}
network: {duplicate: 1}
steps:
  - {client: master, at: n2, do: {send: {to: n1, amount: 5}}, expect: ok}
  - {client: master, at: n3, do: {send: {to: n1, amount: 7}}, expect: ok}
  - {client: observer, at: n2, do: {snapshot: {snapshot: s1}}, expect: ok}
  - {client: master, at: n2, do: {send: {to: n1, amount: 11}}, expect: ok}
  - {client: master, at: n3, do: {send: {to: n1, amount: 7}}, expect: ok}
  - {until: settled}
  - {client: master, at: n1, do: balance, expect: {balance: 100}, requirement: manual}
  - {client: master, at: n1, do: {receive: {from: n3}}, expect: {message: Transfer, amount: 7, balance: 107}, requirement: receive}
  - {client: master, at: n1, do: {receive: {from: n2}}, expect: {message: Transfer, amount: 5, balance: 112}, requirement: receive}
  - {client: master, at: n1, do: {receive: {from: n2}}, expect: {message: SnapshotToken}, requirement: receive-duplicates}
  - {client: master, at: n1, do: {receive: {from: n2}}, expect: {message: Transfer, amount: 11, balance: 123}, requirement: receive-duplicates}
  - {client: master, at: n1, do: {receive: {from: n2}}, as: empty-channel, expect: fail, requirement: receive-duplicates}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, as: early-collect, expect: fail, requirement: collect-incomplete}
  - together:
      - {client: c1, at: n1, do: receiveAll, expect: ok, requirement: receive-all}
      - {client: c2, at: n2, do: receiveAll, expect: ok, requirement: receive-all}
      - {client: c3, at: n3, do: receiveAll, expect: ok, requirement: receive-all}
  - {until: settled}
  - {client: c1, at: n1, do: keep, expect: ok, requirement: keep}
  - {client: master, at: n2, do: {send: {to: n1, amount: 1}}, expect: ok}
  - {until: settled}
  - {client: master, at: n1, do: receive, expect: {message: Transfer, amount: 1, balance: 131}, requirement: keep}
  - {client: master, at: n1, do: receive, as: only-a-copy-left, expect: fail, requirement: receive-duplicates}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: {balance: 112}, requirement: record-state}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: {balance: 95}, requirement: record-state}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, expect: {balance: 86}, requirement: record-state}
finally: {balances: {n1: 131, n2: 83, n3: 86}}
limits: {timeout: 10s, quiet: 1s}
requirements: [receive-duplicates, receive, keep, fifo]
