# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node starts a snapshot before it hears of the other's, so its own starts first and completes last. collect
# without a name must return one of the two, also while a newer one is in progress. Collecting must not
# discard a snapshot.
scenario: snapshots complete out of order
system: snapshot-bank
nodes: {count: 2}
config: {initialBalance: 100}
steps:
  - {client: observer, at: n1, do: collect, as: no-snapshot-yet, expect: fail, requirement: collect-incomplete}
  - {fault: {partition: [[n1], [n2]]}, as: first}
  - {client: observer, at: n1, do: {snapshot: {snapshot: a}}, expect: ok}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 5}}, expect: ok}
  - {client: observer, at: n2, do: {snapshot: {snapshot: b}}, expect: ok}
  - {heal: first}
  - {until: settled}
  - {client: observer, at: n1, do: collect, expect: {snapshot: {oneOf: [a, b]}}, requirement: collect-latest}
  - {client: observer, at: n2, do: collect, expect: {snapshot: {oneOf: [a, b]}}, requirement: collect-latest}
  - {fault: {partition: [[n1], [n2]]}, as: second}
  - {client: observer, at: n1, do: {snapshot: {snapshot: c}}, expect: ok}
  - {client: observer, at: n1, do: collect, expect: {snapshot: {oneOf: [a, b]}}, requirement: collect-latest}
  - {client: observer, at: n1, do: {collect: {snapshot: c}}, as: incomplete, expect: fail, requirement: collect-incomplete}
  - {client: observer, at: n1, do: {collect: {snapshot: d}}, as: never-started, expect: fail, requirement: collect-incomplete}
  - {heal: second}
  - {until: settled}
  - {client: observer, at: n1, do: collect, expect: {snapshot: c, balance: 105}, requirement: collect-latest}
  - {client: observer, at: n1, do: {collect: {snapshot: a}}, expect: {snapshot: a, balance: 100}, requirement: collect}
  - {client: observer, at: n1, do: {collect: {snapshot: b}}, expect: {snapshot: b, balance: 105}, requirement: collect}
finally: {balances: {n1: 105, n2: 95}}
limits: {timeout: 10s, quiet: 1s}
requirements: [collect-latest, collect-incomplete, collect]
