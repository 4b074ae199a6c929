# yaml-language-server: $schema=../../specs/scenario.schema.json
# While all links are held, n1 starts two snapshots and n2 one, with transfers in between. A transfer belongs to every
# snapshot that is still recording its channel, and a marker closes the channel only for its own snapshot.
scenario: three snapshots record the same channels
system: snapshot-bank
nodes: {count: 3}
config: {initialBalance: 100}
steps:
  - {fault: {partition: [[n1], [n2], [n3]]}, as: all}
  - {client: c3, at: n3, do: {send: {to: n1, amount: 1}}, expect: ok}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 2}}, expect: ok}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 3}}, expect: ok}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}, expect: ok, requirement: start-snapshot}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 5}}, expect: ok}
  - {client: observer, at: n2, do: {snapshot: {snapshot: s2}}, expect: ok, requirement: concurrent-snapshots}
  - {client: c2, at: n2, do: {send: {to: n1, amount: 7}}, expect: ok}
  - {client: c2, at: n2, do: {send: {to: n3, amount: 11}}, expect: ok}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s10}}, expect: ok, requirement: concurrent-snapshots}
  - {client: c1, at: n1, do: {send: {to: n3, amount: 13}}, expect: ok}
  - {client: c3, at: n3, do: {send: {to: n2, amount: 17}}, expect: ok}
  - {heal: all}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: {snapshot: s1, balance: 97}, requirement: concurrent-snapshots}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: {snapshot: s1}, requirement: concurrent-snapshots}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, expect: {snapshot: s1}, requirement: concurrent-snapshots}
  - {client: observer, at: n1, do: {collect: {snapshot: s2}}, expect: {snapshot: s2}, requirement: concurrent-snapshots}
  - {client: observer, at: n2, do: {collect: {snapshot: s2}}, expect: {snapshot: s2, balance: 98}, requirement: concurrent-snapshots}
  - {client: observer, at: n3, do: {collect: {snapshot: s2}}, expect: {snapshot: s2}, requirement: concurrent-snapshots}
  - {client: observer, at: n1, do: {collect: {snapshot: s10}}, expect: {snapshot: s10, balance: 92}, requirement: concurrent-snapshots}
  - {client: observer, at: n2, do: {collect: {snapshot: s10}}, expect: {snapshot: s10}, requirement: concurrent-snapshots}
  - {client: observer, at: n3, do: {collect: {snapshot: s10}}, expect: {snapshot: s10}, requirement: concurrent-snapshots}
finally: {balances: {n1: 89, n2: 105, n3: 106}}
limits: {timeout: 10s, quiet: 1s}
requirements: [concurrent-snapshots, record-transfer, collect, consistent-cut]
