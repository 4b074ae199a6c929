# yaml-language-server: $schema=../../specs/scenario.schema.json
# A leader that is partitioned or paused does not know that it has been replaced. Reads that a quorum confirms are still
# correct: each transfer and read appears to take effect at one instant between its request and its reply.
scenario: linearizable reads during leader changes
system: shard-bank
seed: 1
nodes: {count: 6}
config: {items: 12, heartbeatMs: 50, patienceMs: 250, checkpointEvery: 10}
workload: {clients: 4, operations: 80, mix: {transfer: 2, balance: 3}, amount: [1, 6], route: any, think: {uniform: [0ms, 40ms]}}
network: {delay: {exponential: 2ms}}
faults:
  - {when: {message: balance_ok, nth: 5}, for: 800ms, partition: {isolate: leader of g1}}
  - {when: {message: balance_ok, nth: 15}, for: 800ms, pause: leader of g2}
  - {when: {message: balance_ok, nth: 25}, for: 800ms, pause: leader of g1}
  - {when: {message: balance_ok, nth: 35}, for: 800ms, crash: leader of g2}
checks: [default, {serializability: {level: strict-serializable}}]
limits: {timeout: 20s, start: 30s}
requirements: [latest-read, serializable]
