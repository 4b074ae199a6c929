# yaml-language-server: $schema=../../specs/scenario.schema.json
# Bits flip in the log of a follower, which then restarts. It may have forgotten anything, but it must start.
scenario: node restarts with a corrupted log
system: paxos-bank
host: sim
nodes: {count: 3}
config: {items: 10, heartbeatMs: 100, patienceMs: 500}
steps:
  - {wait: 4s}
  - {at: n1, transfer: {from: 1, to: 2, amount: 1}}
  - {at: n1, transfer: {from: 3, to: 4, amount: 1}}
  - {until: leader of g1, as: leader, others: [a, b]}
  - {fault: {bit-flip: a, bits: 16}}
  - {fault: {crash: a, for: 100ms}}
  - {wait: 2s}
  - {at: leader, transfer: {from: 5, to: 6, amount: 1}}
checks: [protocol]
limits: {timeout: 10s, start: 30s}
requirements: [start-after-bit-flip]
