# yaml-language-server: $schema=../../specs/scenario.schema.json
# The peer leads g2. It asks g1 to prepare a transfer, and crashes before anyone has received its own entry. When g1 votes, the next leader
# has never heard of the transfer. It must abort it, so that g1 unlocks the account.
scenario: vote for a transfer that the coordinator has lost
system: paxos-bank
nodes: {count: 5, n3: {run: {peer: sparse}}}
config: {items: 10, clusters: 2, checkpointEvery: 1000, heartbeatMs: 100, patienceMs: 500}
steps:
  - {fault: {partition: {oneWay: [[n4, n5], [n3]]}, only: {message: PREPARE}, drop: true}, as: peer-leads}
  - {fault: {partition: [[n4], [n5]], drop: true}, as: apart}
  - {wait: 6s}
  - {at: n3, transfer: {from: 7, to: 2, amount: 1}}
  - {heal: peer-leads}
  - {heal: apart}
  - {fault: {loss: 1, only: {message: ACCEPT, from: n3}}}
  - {client: r1, at: n3, raw: {type: transfer, tx: t, from: "6", to: "1", amount: 4}, background: true}
  - {wait: 200ms}
  - {fault: {crash: n3}, as: down}
  - {wait: 8s}
  - {at: n1, transfer: {from: 1, to: 3, amount: 10}, expect: {result: applied}, requirement: unknown-transfer}
  - {heal: down}
limits: {timeout: 5s, start: 30s}
