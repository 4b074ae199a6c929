# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1's link to n3 is held, so n3 learns of n1's snapshot from n2. n3 must record the channel from n1, send a marker back
# to n2, and leave out the money that n1 and n2 sent after they recorded. Every message between nodes is duplicated.
scenario: first marker does not come from the initiator
system: snapshot-bank
nodes: {count: 3}
config: {initialBalance: 100}
steps:
  - {fault: {duplicate: 1}}
  - {fault: {partition: {oneWay: [[n1], [n3]]}}, as: direct}
  - {client: c1, at: n1, do: {send: {to: n3, amount: 3}}, expect: ok}
  - {client: c1, at: n1, do: {send: {to: n3, amount: 5}}, expect: ok}
  - {client: observer, at: n1, do: {snapshot: {snapshot: s1}}, expect: ok, requirement: start-snapshot}
  - {client: c1, at: n1, do: {send: {to: n3, amount: 7}}, expect: ok}
  - {client: c1, at: n1, do: {send: {to: n2, amount: 11}}, expect: ok}
  - {wait: 500ms}
  - {client: c2, at: n2, do: {send: {to: n3, amount: 13}}, expect: ok}
  - {client: c3, at: n3, do: {send: {to: n1, amount: 17}}, expect: ok}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, as: early-collect, expect: fail, requirement: collect-incomplete}
  - {heal: direct}
  - {until: settled}
  - {client: observer, at: n1, do: {collect: {snapshot: s1}}, expect: {balance: 92}, requirement: record-state}
  - {client: observer, at: n2, do: {collect: {snapshot: s1}}, expect: ok, requirement: complete}
  - {client: observer, at: n3, do: {collect: {snapshot: s1}}, expect: ok, requirement: complete}
finally: {balances: {n1: 91, n2: 98, n3: 111}}
limits: {timeout: 10s, quiet: 1s}
requirements: [first-token, close-channel, complete, duplicates]
