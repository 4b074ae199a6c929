# invariants/monotonic "term": "term" decreased from 1 to 0 at n1, across a restart. The node did not recover
# it. It must write and sync a value before it reports it, unless the value is meant to be volatile: true.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
scenario: "invariants/monotonic \"term\" from pysyncobj with crashes"
system: "../../../examples/libraries/pysyncobj/system.yaml"
seed: 3
host: sim
revision: 3
nodes: {count: 3}
config: {compactAfter: 5000, batchBytes: 65536, fork: true, heartbeatSeconds: 0.1, reconnectSeconds: 0.5}
steps:
  - {wait: 1300ms}
  - {client: c1, at: n1, do: {cas: {key: 1, from: 4, to: 1}}}
  - {wait: 382ms}
faults:
  - {at: 200ms, for: 1378ms, crash: [n1]}
stalls: off
limits: {patience: 30s}
expect: pass
kept: {rule: "invariants/monotonic \"term\"", nearby: 10}
