# yaml-language-server: $schema=../../specs/scenario.schema.json
# No election timer fires, and each client reaches one node, which must take over. A node that is cut off still serves its copy. If it
# rejects a transfer for lack of a quorum, it must not propose it later, nor a duplicate that arrives after a restart.
scenario: each contact node takes over, unless it has no quorum
system: shard-bank
nodes: {count: 3}
config: {items: 10, heartbeatMs: 200, patienceMs: 60000}
steps:
  - {fault: {partition: [[c1], [n2, n3]], drop: true}}
  - {fault: {partition: [[c2], [n1, n3]], drop: true}}
  - {fault: {partition: [[c3], [n1, n2]], drop: true}}
  - {client: c1, at: n1, transfer: {from: 1, to: 2, amount: 1, waitForQuorum: true}, expect: {result: applied}, requirement: contact-leads}
  - {client: c2, at: n2, balance: {account: 2}, expect: {version: 1, balance: 11}, requirement: contact-leads}
  - {client: c3, at: n3, transfer: {from: 2, to: 3, amount: 2, waitForQuorum: true}, expect: {result: applied}, requirement: contact-leads}
  - {until: settled}
  - {fault: {partition: [[n1], [n2, n3]], drop: true}, as: apart}
  - {client: c1, at: n1, balance-copy: {account: 3}, expect: {version: 1, balance: 12}, requirement: copy-read}
  - {fault: {duplicate: 1, by: 3s, only: {message: transfer, from: r1}}}
  - client: r1
    at: n1
    raw: {type: transfer, tx: t, from: "4", to: "5", amount: 1, confirm_within_ms: 50}
    expect: {anyOf: [{code: 11}, info]}
    requirement: no-quorum
  - {fault: {crash: n1}, as: down}
  - {heal: down}
  - {heal: apart}
  - {wait: 4s}
  - {client: c1, at: n1, transfer: {from: 6, to: 7, amount: 1, waitForQuorum: true}}
limits: {quiet: 1s, settle: 30s, timeout: 10s, start: 30s}
requirements: [rejected-for-good]
