# yaml-language-server: $schema=../../specs/scenario.schema.json
# A leader that is partitioned or paused does not know that it has been replaced. Reads that a quorum confirms are still
# correct: each transfer and read appears to take effect at one instant between its request and its reply.
scenario: linearizable reads during leader changes
system: paxos-bank
seed: 1
nodes: {count: 6}
config: {items: 12, heartbeatMs: 100, patienceMs: 500, checkpointEvery: 10}
workload: {clients: 4, operations: 80, mix: {transfer: 2, balance-linearizable: 3}, amount: [1, 6], route: any, think: {uniform: [0ms, 200ms]}}
network: {delay: {exponential: 2ms}}
faults:
  - {when: {message: balance_ok, nth: 4}, for: 1500ms, partition: {isolate: leader of g1}}
  - {when: {message: balance_ok, nth: 14}, for: 1500ms, pause: leader of g2}
  - {when: {message: balance_ok, nth: 24}, for: 1500ms, pause: leader of g1}
  - {when: {message: balance_ok, nth: 34}, for: 1500ms, crash: leader of g2}
checks: [default, {linearizability: {model: bank}}, {serializability: {level: strict-serializable}}]
limits: {timeout: 10s, start: 30s}
requirements: [linearizable-read, serializable]
