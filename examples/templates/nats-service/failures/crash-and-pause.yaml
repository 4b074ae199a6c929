# A regression test to start with. "explore --save-failures" adds files to this folder.
scenario: the ledger stays consistent when one instance pauses and the other crashes
system: ../with-rules.yaml
workload: {clients: 6, think: 30ms, duration: 2s, route: any}
faults:
  - {at: 500ms, for: 200ms, pause: n1}
  - {at: 900ms, for: 200ms, crash: n2}
