# yaml-language-server: $schema=../../specs/scenario.schema.json
# The client's request reaches only the sender's cluster, and the client crashes. That cluster must ask the other, which has no record of
# the transfer. Both must abort it for good, although the request arrives later. Then another client crashes when only the sender's
# cluster has its commit. The receiver's cluster must learn it from there.
scenario: clusters finish the transfers of crashed clients
system: shard-bank
nodes: {count: 2}
config: {items: 10, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {fault: {partition: [[c1], [n2]]}, as: late}
  - {fault: {when: {message: 2PC-PREPARED, to: c1}, crash: c1}}
  - {client: c1, at: n1, transfer: {from: 1, to: 6, amount: 4}}
  - {wait: 5s}
  - {client: c3, at: n1, transfer: {from: 1, to: 2, amount: 10}, expect: {result: applied}, requirement: ask-for-decision}
  - {fault: {partition: [[n1], [n2]]}, as: apart}
  - {heal: late}
  - {wait: 200ms}
  - {client: c3, at: n2, transfer: {from: 6, to: 7, amount: 10}, expect: {result: applied}, requirement: abort-unknown}
  - {heal: apart}
  - {fault: {loss: 1, only: {message: 2PC-COMMIT, from: c2, to: n2}}}
  - {fault: {when: {message: 2PC-ACK, to: c2}, crash: c2}}
  - {client: c2, at: n1, transfer: {from: 3, to: 8, amount: 4}}
  - {wait: 5s}
  - {client: c3, at: n2, transfer: {from: 8, to: 9, amount: 10}, expect: {result: applied}, requirement: pass-on-decision}
limits: {timeout: 10s, start: 30s}
