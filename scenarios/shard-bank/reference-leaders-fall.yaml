# yaml-language-server: $schema=../../specs/scenario.schema.json
# Leaders crash after accepting their own proposals, other nodes crash and restart quickly, and 10% of messages are
# lost. Each new leader must re-propose every value that may have been chosen.
scenario: leaders crash with transfers in flight
system: shard-bank
seed: 1
nodes: {count: 3}
config: {items: 6, heartbeatMs: 30, patienceMs: 150}
workload: {clients: 4, operations: 40, mix: {transfer: 1}, amount: [1, 6], route: any, think: {uniform: [0ms, 20ms]}}
network: {delay: {exponential: 8ms}, order: any}
faults:
  - {at: 0ms, loss: 0.1}
  - {for: 1s, random: {every: {uniform: [100ms, 300ms]}, of: {crash: 1}, for: {uniform: [1ms, 5ms]}}}
  - {when: {event: accepted, nth: 6}, for: 200ms, crash: leader of g1}
  - {when: {event: accepted, nth: 14}, for: 200ms, crash: leader of g1}
  - {when: {event: accepted, nth: 22}, for: 200ms, crash: leader of g1}
limits: {quiet: 2s, settle: 60s, timeout: 20s, start: 30s}
requirements: [slot-order, exactly-once, progress]
