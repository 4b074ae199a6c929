# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node starts a snapshot before it hears of the other's, so its own starts first and completes last.
scenario: collect prefers the snapshot that completed last
system: snapshot-bank
nodes: {count: 2}
config: {initialBalance: 100}
steps:
  - {fault: {partition: [[n1], [n2]]}, as: split}
  - {client: observer, at: n1, snapshot: {snapshot: a}}
  - {client: c2, at: n2, send: {to: n1, amount: 5}}
  - {client: observer, at: n2, snapshot: {snapshot: b}}
  - {heal: split}
  - {until: settled}
  - {client: observer, at: n1, do: collect, expect: {snapshot: a}, requirement: collect-last-completed}
  - {client: observer, at: n2, do: collect, expect: {snapshot: b}, requirement: collect-last-completed}
limits: {timeout: 10s, quiet: 1s}
