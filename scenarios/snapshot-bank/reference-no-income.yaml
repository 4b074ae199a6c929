# yaml-language-server: $schema=../../specs/scenario.schema.json
# No node sends money to n1, so its incoming channels carry only markers, and n3 sends no money at all. A snapshot still
# needs a marker on every channel, and collect must list empty channels too.
scenario: node receives no transfers
system: snapshot-bank
nodes: {count: 3}
steps:
  - {client: c1, at: n1, do: {send: {to: n2, amount: 10}}, expect: {result: applied}}
  - together:
      - {client: c1, at: n1, do: {send: {to: n3, amount: 20}}, expect: {result: applied}}
      - {client: c2, at: n2, do: {send: {to: n3, amount: 30}}, expect: {result: applied}}
      - {client: observer, at: n3, do: {snapshot: {snapshot: s1}}, expect: ok, requirement: start-snapshot}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 5}}, expect: {result: applied}}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: {balance: {between: [65, 90]}}, requirement: collect}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: ok, requirement: collect}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, expect: ok, requirement: collect}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s2}}, expect: ok, requirement: start-snapshot}
  - {until: settled}
  - {client: observer, at: n1, do: collect, expect: {snapshot: s2, balance: 65}, requirement: collect-latest}
finally: {balances: {n1: 65, n2: 85, n3: 150}}
requirements: [start-snapshot, collect, close-channel, merge-clocks]
