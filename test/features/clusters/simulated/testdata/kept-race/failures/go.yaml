# linearizability/no-order: c2 replaces 0 with 2, but the register at key 1 was 3. A compare-and-set that
# expects 0 should have failed.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
scenario: linearizability/no-order from registers with stalls
system: "../system.yaml"
seed: 3
host: sim
revision: 5
generated: true
nodes: {count: 1}
steps:
  - together:
      - {client: c1, at: n0, do: {write: {key: 1, value: 0}}}
      - {client: c2, at: n0, after: 100ms, do: {cas: {key: 1, from: 0, to: 2}}}
      - {client: c3, at: n0, after: 100ms, do: {cas: {key: 1, from: 0, to: 3}}}
network: {delay: {exponential: 1ms}}
stalls:
  - {at: "server.go:21 in main.save", for: 16.958ms}
expect: pass
kept: {rule: linearizability/no-order, nearby: 10}
