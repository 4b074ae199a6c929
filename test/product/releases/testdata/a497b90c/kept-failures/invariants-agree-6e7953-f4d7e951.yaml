# invariants/agree: 8 is 392037894 at n1, but 2721747776 at n0 (incarnation 2). All reports of a key must have
# the same value.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
scenario: "invariants/agree \"*\" from raft with upgrades"
system: "../../test/contracts/native-simulator/testdata/raft/system.yaml"
seed: 1
host: sim
revision: 7
generated: true
nodes: {count: 3}
config: {bug: old-format}
steps:
  - together:
      - {client: c1, at: n2, after: 201ms, do: {write: {key: 0, value: 1}}}
      - {client: c2, at: n1, after: 258ms, do: {write: {key: 0, value: 2}}}
  - {wait: 228ms}
faults:
  - {at: 254ms, upgrade: [n0]}
stalls: off
expect: pass
kept: {rule: "invariants/agree \"*\"", nearby: 10}
digest: 2f4fb012473b170d
