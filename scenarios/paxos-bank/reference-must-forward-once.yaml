# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader rejects a forwarded transfer because its account is locked. It restarts while its follower is paused, so it is likely to win
# the election. A duplicate of the FORWARD arrives when it leads again and the account is free.
scenario: duplicate of a rejected FORWARD reaches the same leader after a restart
system: paxos-bank
nodes: {count: 4}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {until: leader of g1, as: first, others: [second]}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT}}, as: undecided}
  - {at: n3, transfer: {from: 6, to: 1, amount: 1}}
  - {fault: {duplicate: 1, by: 7s, only: {message: FORWARD}}, as: duplicates}
  - {client: r1, at: second, raw: {type: transfer, tx: t, from: "1", to: "2", amount: 1}}
  - {heal: duplicates}
  - {heal: undecided}
  - {fault: {pause: second, for: 4s}}
  - {fault: {crash: first, for: 100ms}}
  - {wait: 7500ms}
  - {at: second, transfer: {from: 3, to: 4, amount: 1}}
limits: {timeout: 10s, start: 30s}
requirements: [forward-once]
