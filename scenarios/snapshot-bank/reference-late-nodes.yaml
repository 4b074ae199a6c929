# yaml-language-server: $schema=../../specs/scenario.schema.json
# Nodes join one at a time, one of them between two snapshots. The node labeled 0 is an ordinary node. A snapshot covers
# exactly the nodes that are members when it starts, so the last one has six channels, with a marker on each.
scenario: nodes join later
system: snapshot-bank
nodes: {count: 3}
config: {manual: true, late: [n1, n2, n3], labels: {n1: 0, n2: 2, n3: 10}}
steps:
  - {client: master, at: n2, do: create, expect: ok, requirement: join}
  - {client: master, at: n3, do: {send: {to: n2, amount: 1}}, expect: fail, requirement: before-joining}
  - {client: master, at: n3, do: create, expect: ok, requirement: join}
  - {client: master, at: n3, do: {send: {to: n2, amount: 30}}, expect: {result: applied}}
  - {client: observer, at: n2, do: {snapshot: {snapshot: first}}, expect: ok}
  - together:
      - {client: c2, at: n2, do: receiveAll}
      - {client: c3, at: n3, do: receiveAll}
  - {until: settled}
  - {client: c2, at: n2, do: keep, expect: ok, requirement: keep}
  - {client: c3, at: n3, do: keep, expect: ok, requirement: keep}
  - {client: observer, at: n2, do: {collect: {snapshot: first}}, expect: {balance: 100}, requirement: record-state}
  - {client: observer, at: n3, do: {collect: {snapshot: first}}, expect: {balance: 70}, requirement: record-state}
  - {client: master, at: n1, do: create, expect: ok, requirement: join}
  - {client: master, at: n1, do: {send: {to: n3, amount: 100}}, expect: {result: applied, balance: 0}}
  - {client: master, at: n3, do: {send: {to: n1, amount: 5}}, expect: {result: applied}}
  - {client: observer, at: n3, do: {snapshot: {snapshot: second}}, expect: ok}
  - {until: settled}
  - {client: master, at: n3, do: {receive: {from: n1}}, expect: {message: Transfer, amount: 100}, requirement: receive}
  - together:
      - {client: c1, at: n1, do: receiveAll}
      - {client: c2, at: n2, do: receiveAll}
      - {client: c3, at: n3, do: receiveAll}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: second}}, expect: {balance: {oneOf: [0, 5]}}, requirement: record-state}
  - {client: observer, at: n2, do: {collect: {snapshot: second}}, expect: {balance: 130}, requirement: record-state}
  - {client: observer, at: n3, do: {collect: {snapshot: second}}, expect: {balance: 65}, requirement: record-state}
finally: {balances: {n1: 5, n2: 130, n3: 165}}
requirements: [join, manual, receive-all, record-state]
