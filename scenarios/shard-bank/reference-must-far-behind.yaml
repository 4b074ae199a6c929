# yaml-language-server: $schema=../../specs/scenario.schema.json
# One node misses over a thousand transfers, which is more than fits into one message of most implementations. It returns just as the
# first node crashes, and only its elections get through. It must not lead with a part of the log.
scenario: a candidate is a thousand slots behind
system: shard-bank
host: sim
nodes: {count: 3}
config: {items: 40, initialBalance: 1000, heartbeatMs: 100, patienceMs: 500}
workload: {clients: 1, operations: 1080, mix: {transfer: 1}, amount: [1, 3]}
network: {delay: 1ms}
faults:
  - {at: 0ms, for: 5s, crash: n3}
  - {at: 4s, for: 10m, crash: n3, until: {message: PREPARE}}
  - {when: {message: transfer_ok, nth: 1050}, crash: n1}
  - {when: {message: transfer_ok, nth: 1050}, for: 10ms, crash: n2}
  - {when: {message: transfer_ok, nth: 1050}, for: 4s, loss: 1, only: {message: PREPARE, from: n2}, optional: true}
limits: {timeout: 10s, start: 30s}
requirements: [promise]
