# invariants/agree "apply/*": "apply/23" is {"key":3,"type":"read"} at n0, but {"key":2,"type":"read"} at n2.
# All reports of a key must have the same value.
# Found by touchstone explore in "pysyncobj with a slow network, slow disks, frozen leaders" with seed 51, and
# shrunk from 171 operations to 22 operations and 3 faults. This scenario runs in simulation and fails until the
# bug is fixed.
scenario: "invariants/agree \"apply/*\" from pysyncobj with pauses, partitions, stalls"
system: ../../../examples/libraries/pysyncobj/system.yaml
seed: 51
host: sim
revision: 3
nodes: {count: 3}
config: {compactAfter: 5, batchBytes: 256, fork: true, heartbeatSeconds: 0.1, reconnectSeconds: 5}
steps:
  - together:
      - {client: c1, at: n0, after: 7722ms, do: {cas: {key: 3, from: 2, to: 3}}}
      - {client: c2, at: n2, after: 7761ms, do: {write: {key: 2, value: 1}}}
      - {client: c3, at: n0, after: 7813ms, do: {read: {key: 2}}}
      - {client: c4, at: n1, after: 7894ms, do: {cas: {key: 2, from: 0, to: 0}}}
      - {client: c5, at: n2, after: 7901ms, do: {cas: {key: 2, from: 3, to: 3}}}
      - {client: c6, at: n2, after: 8048ms, do: {cas: {key: 3, from: 3, to: 4}}}
      - {client: c7, at: n1, after: 8273ms, do: {cas: {key: 3, from: 0, to: 3}}}
      - {client: c8, at: n1, after: 8285ms, do: {cas: {key: 2, from: 2, to: 4}}}
      - {client: c6, at: n2, after: 8341ms, do: {cas: {key: 3, from: 2, to: 3}}}
      - {client: c9, at: n2, after: 8400ms, do: {cas: {key: 3, from: 4, to: 2}}}
      - {client: c10, at: n1, after: 8405ms, do: {cas: {key: 3, from: 3, to: 1}}}
      - {client: c8, at: n1, after: 8483ms, do: {read: {key: 2}}}
      - {client: c11, at: n0, after: 8521ms, do: {read: {key: 2}}}
      - {client: c2, at: n2, after: 8572ms, do: {read: {key: 2}}}
      - {client: c7, at: n1, after: 8583ms, do: {read: {key: 3}}}
      - {client: c5, at: n2, after: 8597ms, do: {write: {key: 2, value: 0}}}
      - {client: c6, at: n2, after: 10439ms, do: {cas: {key: 3, from: 3, to: 2}}}
      - {client: c12, at: n0, after: 10720ms, do: {read: {key: 3}}}
      - {client: c8, at: n1, after: 10725ms, do: {read: {key: 2}}}
      - {client: c1, at: n0, after: 10758ms, do: {cas: {key: 3, from: 4, to: 4}}}
      - {client: c2, at: n2, after: 10759ms, do: {read: {key: 2}}}
      - {client: c6, at: n2, after: 10765ms, do: {cas: {key: 3, from: 0, to: 4}}}
  - {wait: 557ms}
faults:
  - {at: 8972ms, for: 1764ms, pause: leader, stream: 8}
  - {at: 10583ms, for: 2650ms, partition: {isolate: leader}, drop: false, stream: 9}
stalls:
  - {at: "thread_pthread.h:563 in PyThread_release_lock", for: 6ms}
limits: {patience: 30s}
expect: pass
