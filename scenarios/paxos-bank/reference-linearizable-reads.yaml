# yaml-language-server: $schema=../../specs/scenario.schema.json
# A leader that is partitioned or paused does not know that it has been replaced. Reads that a quorum confirms are still
# correct: each transfer and read appears to take effect at one instant between its request and its reply.
scenario: linearizable reads during leader changes
system: paxos-bank
seed: 1
nodes: {count: 6}
config: {items: 12, heartbeatMs: 10, patienceMs: 50, checkpointEvery: 10}
workload: {clients: 4, operations: 80, mix: {transfer: 2, balance-linearizable: 3}, amount: [1, 6], route: any, think: {uniform: [0ms, 40ms]}}
network: {delay: {exponential: 2ms}}
faults:
  - {at: 100ms, for: 200ms, partition: {isolate: leader of g1}}
  - {at: 300ms, for: 200ms, pause: leader of g2}
  - {at: 600ms, for: 200ms, pause: leader of g1}
  - {at: 800ms, for: 200ms, crash: leader of g2}
checks: [money-conservation, exactly-once, {linearizability: {model: bank}}, {serializability: {level: strict-serializable}}]
