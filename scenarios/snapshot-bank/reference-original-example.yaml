# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two nodes take a snapshot while money is in flight in both directions. n1 records 300. n2 receives both of n1's
# transfers before the marker, so it records 1100. The 100 that n2 sent is recorded in the channel to n1.
scenario: example from the assignment
system: snapshot-bank
nodes: {count: 2}
config: {manual: true, initialBalance: {n1: 1000, n2: 500}}
steps:
  - {client: master, at: n1, do: {send: {to: n2, amount: 300}}, expect: {result: applied}}
  - {client: master, at: n2, do: {send: {to: n1, amount: 100}}, expect: {result: applied}}
  - {client: master, at: n1, do: {send: {to: n2, amount: 400}}, expect: {result: applied}}
  - {until: settled}
  - {client: master, at: n2, do: {receive: {from: n1}}, expect: {message: Transfer, amount: 300}, requirement: receive}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}, expect: ok}
  - {client: master, at: n2, do: receive, expect: {message: Transfer, amount: 400}, requirement: receive}
  - {until: settled}
  - {client: master, at: n2, do: receive, expect: {message: SnapshotToken}, requirement: receive}
  - together:
      - {client: c1, at: n1, do: receiveAll, expect: ok, requirement: receive-all}
      - {client: c2, at: n2, do: receiveAll, expect: ok, requirement: receive-all}
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: keep, expect: ok, requirement: keep}
      - {client: c2, at: n2, do: keep, expect: ok, requirement: keep}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: {balance: 300}, requirement: record-state}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: {balance: 1100}, requirement: record-state}
finally: {balances: {n1: 400, n2: 1100}}
requirements: [manual, receive, record-transfer, fifo, initial-balance]
