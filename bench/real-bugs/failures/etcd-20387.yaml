# Written from the fix. A restart replays the promotion of a member that has been removed since.
scenario: a member is replaced twice, and another restarts
system: ../../../examples/databases/etcd/system.yaml
host: sim
workload: {clients: 3, think: 1s, duration: 26s}
faults:
  - {at: 6s, for: 100ms, replace: n1}
  - {at: 7s, for: 100ms, replace: n1}
  - {at: 25s, for: 100ms, crash: n2}
