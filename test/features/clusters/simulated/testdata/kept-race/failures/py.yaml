# linearizability/no-order: c2 replaces 0 with 2, but the register at key 3 was 3. A compare-and-set that
# expects 0 should have failed.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
scenario: linearizability/no-order from registers with stalls
system: "../system.yaml"
seed: 11
host: sim
revision: 5
generated: true
nodes: {count: 1}
steps:
  - together:
      - {client: c2, at: n0, after: 25.669555ms, do: {cas: {key: 2, from: 0, to: 2}}}
      - {client: c3, at: n0, after: 25.669555ms, do: {cas: {key: 2, from: 0, to: 3}}}
      - {client: c1, at: n0, after: 34.669555ms, do: {write: {key: 3, value: 0}}}
      - {client: c2, at: n0, after: 36.669555ms, do: {cas: {key: 3, from: 0, to: 2}}}
      - {client: c3, at: n0, after: 36.669555ms, do: {cas: {key: 3, from: 0, to: 3}}}
network: {delay: {exponential: 1ms}}
stalls:
  - {at: "python3.11+0x58ba42", for: 6ms}
expect: pass
kept: {rule: linearizability/no-order, nearby: 25}
