# invariants/monotonic "commit": "commit" decreased from 36 to 28 at n2. A monotonic value must never decrease.
# Found by touchstone explore in "pysyncobj with a slow network, slow disks, isolated leaders" with seed 48, and
# shrunk from 59 operations to 39 operations and 5 faults. This scenario runs in simulation and fails until the
# bug is fixed.
scenario: "invariants/monotonic \"commit\" from pysyncobj with delays, slow syncs, partitions"
system: ../../../examples/libraries/pysyncobj/system.yaml
seed: 48
host: sim
revision: 3
nodes: {count: 3}
config: {compactAfter: 5000, batchBytes: 256, fork: false, heartbeatSeconds: 0.01, reconnectSeconds: 0.5}
steps:
  - together:
      - {client: c1, at: n0, after: 100ms, do: {write: {key: 0, value: 2}}}
      - {client: c2, at: n0, after: 200ms, do: {cas: {key: 0, from: 1, to: 0}}}
      - {client: c3, at: n2, after: 200ms, do: {cas: {key: 0, from: 2, to: 3}}}
      - {client: c4, at: n1, after: 200ms, do: {read: {key: 0}}}
      - {client: c5, at: n2, after: 300ms, do: {read: {key: 0}}}
      - {client: c3, at: n2, after: 1100ms, do: {read: {key: 0}}}
      - {client: c5, at: n2, after: 1100ms, do: {read: {key: 0}}}
      - {client: c5, at: n2, after: 1700ms, do: {read: {key: 0}}}
      - {client: c3, at: n2, after: 1700ms, do: {read: {key: 0}}}
      - {client: c1, at: n0, after: 1900ms, do: {write: {key: 0, value: 0}}}
      - {client: c2, at: n0, after: 1900ms, do: {write: {key: 0, value: 3}}}
      - {client: c4, at: n1, after: 2600ms, do: {write: {key: 0, value: 0}}}
      - {client: c6, at: n1, after: 3000ms, do: {cas: {key: 0, from: 4, to: 2}}}
      - {client: c3, at: n2, after: 3500ms, do: {write: {key: 0, value: 1}}}
      - {client: c2, at: n0, after: 3700ms, do: {cas: {key: 0, from: 2, to: 3}}}
      - {client: c5, at: n2, after: 3700ms, do: {cas: {key: 0, from: 4, to: 2}}}
      - {client: c1, at: n0, after: 3900ms, do: {write: {key: 0, value: 0}}}
      - {client: c6, at: n1, after: 4300ms, do: {cas: {key: 0, from: 3, to: 2}}}
      - {client: c4, at: n1, after: 4600ms, do: {read: {key: 0}}}
      - {client: c2, at: n0, after: 4700ms, do: {read: {key: 0}}}
      - {client: c5, at: n2, after: 4800ms, do: {write: {key: 0, value: 3}}}
      - {client: c3, at: n2, after: 4900ms, do: {cas: {key: 0, from: 2, to: 2}}}
      - {client: c1, at: n0, after: 4900ms, do: {read: {key: 0}}}
      - {client: c6, at: n1, after: 5200ms, do: {cas: {key: 0, from: 1, to: 2}}}
      - {client: c2, at: n0, after: 5600ms, do: {write: {key: 0, value: 2}}}
      - {client: c5, at: n2, after: 5600ms, do: {write: {key: 0, value: 4}}}
      - {client: c1, at: n0, after: 5700ms, do: {read: {key: 0}}}
      - {client: c3, at: n2, after: 5800ms, do: {write: {key: 0, value: 0}}}
      - {client: c4, at: n1, after: 6400ms, do: {write: {key: 0, value: 0}}}
      - {client: c3, at: n2, after: 6800ms, do: {read: {key: 0}}}
      - {client: c6, at: n1, after: 6800ms, do: {read: {key: 0}}}
      - {client: c5, at: n2, after: 7100ms, do: {cas: {key: 0, from: 2, to: 2}}}
      - {client: c1, at: n0, after: 7400ms, do: {read: {key: 0}}}
      - {client: c2, at: n0, after: 7400ms, do: {read: {key: 0}}}
      - {client: c1, at: n0, after: 8200ms, do: {read: {key: 0}}}
      - {client: c4, at: n1, after: 8200ms, do: {write: {key: 1, value: 0}}}
      - {client: c2, at: n0, after: 8300ms, do: {cas: {key: 1, from: 1, to: 4}}}
      - {client: c6, at: n1, after: 8600ms, do: {cas: {key: 1, from: 4, to: 1}}}
      - {client: c3, at: n2, after: 8800ms, do: {read: {key: 1}}}
  - {wait: 788ms}
faults:
  - {at: 0ms, for: 9300ms, delay: {uniform: [0ms, 300ms]}}
  - {at: 0ms, for: 9300ms, slow-sync: [n0, n1, n2], by: {uniform: [0ms, 23ms]}}
  - {at: 960ms, for: 2139ms, partition: {isolate: n1}, drop: false}
  - {at: 4922ms, for: 1213ms, partition: {isolate: n2}, drop: false}
  - {at: 6770ms, for: 1272ms, partition: {isolate: n2}, drop: false}
stalls: off
limits: {patience: 30s}
expect: pass
