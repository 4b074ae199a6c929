# linearizability/no-order: c0 reads 4, but the register at key 2 was 0. The read is stale: that value had been
# overwritten.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
scenario: "linearizability/no-order from etcd with slow syncs, power loss"
system: "../../../examples/databases/etcd/system.yaml"
seed: 2
host: sim
revision: 3
nodes: {count: 1}
config: {snapshotCount: 20}
steps:
  - together:
      - {client: c1, at: n0, after: 750ms, do: {write: {key: 2, value: 4}}}
      - {client: c2, at: n0, after: 2036ms, do: {cas: {key: 2, from: 4, to: 0}}}
  - {wait: 2003ms}
faults:
  - {at: 0ms, for: 4038ms, slow-sync: [n0], by: {uniform: [0ms, 200ms]}}
  - {at: 2061ms, for: 130ms, power-loss: [n0]}
stalls: off
limits: {patience: 30s}
expect: pass
kept: {rule: linearizability/no-order, nearby: 10}
