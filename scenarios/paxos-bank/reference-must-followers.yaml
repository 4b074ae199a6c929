# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client that can reach only a follower is served through it. Once that follower is cut off, it still serves eventual reads, but knows
# no leader. Then the leader can send but not receive. It must step down, because its heartbeats would prevent an election.
scenario: requests at a follower, and a leader that hears nobody
system: paxos-bank
nodes: {count: 3}
config: {items: 10, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[c1], [old, b]], drop: true}}
  - {client: c1, at: a, transfer: {from: 1, to: 2, amount: 3}, expect: {result: applied}, requirement: forwarding}
  - {client: c1, at: a, transfer: {from: 1, to: 2, amount: 8}, expect: {result: refused, version: 1, balance: 7}, requirement: forwarding}
  - {client: c1, at: a, balance: {account: 2}, expect: {version: 1, balance: 13}, requirement: forwarding}
  - {client: c1, at: a, balance-linearizable: {account: 1}, expect: {version: 1, balance: 7}, requirement: forwarding}
  - {until: settled}
  - {fault: {partition: [[a], [old, b]], drop: true}, as: apart}
  - {wait: 3s}
  - {client: c1, at: a, balance-eventual: {account: 2}, expect: {version: 1, balance: 13}, requirement: eventual-read}
  - {client: r1, at: a, raw: {type: transfer, tx: t, from: "3", to: "4", amount: 1}, expect: {anyOf: [{code: 11}, info]}, requirement: no-leader}
  - {heal: apart}
  - {client: c2, at: b, transfer: {from: 3, to: 4, amount: 1, tx: t}, expect: {anyOf: [{result: applied}, {code: 11}, info]}, requirement: no-leader}
  - {until: settled}
  - {until: leader of g1, as: deaf, others: [x, y]}
  - {fault: {partition: {oneWay: [[x, y], [deaf]]}, drop: true}}
  - {fault: {loss: 1, only: {message: PREPARE, from: deaf}}}  # its campaigns must not disturb the others
  - {wait: 6s}
  - {client: c2, at: x, transfer: {from: 5, to: 6, amount: 1}, expect: {result: applied}, requirement: step-down}
limits: {timeout: 10s, start: 30s}
