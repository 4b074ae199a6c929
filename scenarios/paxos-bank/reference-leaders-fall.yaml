# yaml-language-server: $schema=../../specs/scenario.schema.json
# Leaders crash after accepting their own proposals, other nodes crash and restart quickly, and 10% of messages are
# lost. Each new leader must re-propose every value that may have been chosen.
scenario: leaders crash with transfers in flight
system: paxos-bank
seed: 1
nodes: {count: 3}
config: {items: 6, heartbeatMs: 100, patienceMs: 500}
workload: {clients: 4, operations: 40, mix: {transfer: 1}, amount: [1, 6], route: any, think: {uniform: [0ms, 100ms]}}
network: {delay: {exponential: 8ms}, order: any, loss: 0.1}
faults:
  - {for: 4s, random: {every: {uniform: [200ms, 600ms]}, of: {crash: 1}, for: {uniform: [1ms, 5ms]}}}
  - {when: {event: accepted, nth: 6}, for: 1s, crash: leader of g1}
  - {when: {event: accepted, nth: 14}, for: 1s, crash: leader of g1}
  - {when: {event: accepted, nth: 22}, for: 1s, crash: leader of g1}
limits: {timeout: 10s, start: 30s}
requirements: [slot-order, exactly-once, tolerated-faults]
