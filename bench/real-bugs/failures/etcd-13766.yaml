# Written from the report, because the search misses this bug. n1 raises its consistent index for the second write, and stalls before it
# applies that write. The periodic commit stores the index, so n1 skips the write after its crash.
scenario: a member crashes while it applies a write
system: ../../../examples/databases/etcd/system.yaml
host: sim
revision: 3 # The timing below was found with that release.
steps:
  - {wait: 30ms} # Both writes must fall between two commits.
  - together:
      - {client: c1, at: n0, do: {write: {key: 0, value: 1}}}
      - {client: c2, at: n0, after: 20ms, do: {write: {key: 0, value: 2}}}
  - {wait: 200ms}
  - {fault: {crash: n1}, as: down}
  - {heal: down}
  - {client: c3, at: n1, do: {read: {key: 0}}}
stalls:
  # The offset is that of a build with Go 1.26.
  - {node: n1, life: 1, at: "go.etcd.io/etcd/server/v3/mvcc.(*store).Write+0x22", nth: 2, for: 500ms}
