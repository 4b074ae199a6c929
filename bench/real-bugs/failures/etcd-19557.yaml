# Written from the reports. etcd 3.5.2 does not write a promotion to its database, and 3.6 takes the membership from there. It repairs its
# own database when it starts, but not one that it receives later. The restarts make the others drop the log before their snapshots.
scenario: a promoted learner is upgraded, and gets a snapshot from the older release
system: ../../../examples/databases/etcd/system.yaml
host: sim
config: {snapshotCount: 20, upgradeTo: etcd-next}
workload: {clients: 3, think: 200ms, duration: 20s}
faults:
  - {at: 6s, for: 100ms, replace: n1}
  - {at: 9s, for: 9s, partition: {isolate: n1}}
  - {at: 10s, upgrade: n1}
  - {at: 15s, for: 100ms, crash: [n0, n2]}
