# invariants/agree "apply/*": "apply/13" is {"key":2,"type":"read"} at n0 (incarnation 2), but
# {"key":0,"type":"read"} at n1 (incarnation 3). All reports of a key must have the same value.
# Kept by touchstone explore. "touchstone run" fails on this file until the bug is fixed.
scenario: "invariants/agree \"apply/*\" from pysyncobj with crashes"
system: "../../../examples/libraries/pysyncobj/system.yaml"
seed: 12
host: sim
revision: 3
nodes: {count: 3}
config: {compactAfter: 5, batchBytes: 256, fork: true, heartbeatSeconds: 0.1, reconnectSeconds: 0.5}
steps:
  - together:
      - {client: c1, at: n2, after: 3900ms, do: {write: {key: 2, value: 0}}}
      - {client: c2, at: n2, after: 3900ms, do: {cas: {key: 2, from: 2, to: 0}}}
      - {client: c3, at: n0, after: 4000ms, do: {cas: {key: 2, from: 2, to: 1}}}
      - {client: c4, at: n0, after: 4000ms, do: {read: {key: 2}}}
      - {client: c5, at: n1, after: 4100ms, do: {cas: {key: 2, from: 2, to: 0}}}
      - {client: c6, at: n1, after: 4100ms, do: {read: {key: 2}}}
      - {client: c4, at: n0, after: 4200ms, do: {cas: {key: 2, from: 3, to: 0}}}
      - {client: c3, at: n0, after: 4200ms, do: {read: {key: 2}}}
      - {client: c2, at: n2, after: 4300ms, do: {read: {key: 2}}}
      - {client: c4, at: n0, after: 4400ms, do: {read: {key: 2}}}
      - {client: c5, at: n1, after: 4400ms, do: {cas: {key: 2, from: 0, to: 1}}}
      - {client: c3, at: n0, after: 4400ms, do: {read: {key: 2}}}
      - {client: c1, at: n2, after: 4500ms, do: {cas: {key: 2, from: 3, to: 4}}}
      - {client: c6, at: n1, after: 4600ms, do: {read: {key: 2}}}
      - {client: c2, at: n2, after: 4700ms, do: {cas: {key: 2, from: 3, to: 2}}}
  - {wait: 170ms}
faults:
  - {at: 200ms, for: 37ms, crash: [n0, n1, n2]}
  - {at: 4157ms, for: 16ms, crash: [n0, n2, n1]}
tolerates: {reordering: false, crashes: true, powerLoss: false}
stalls: off
limits: {patience: 30s}
expect: pass
kept: {rule: "invariants/agree \"apply/*\"", nearby: 14}
