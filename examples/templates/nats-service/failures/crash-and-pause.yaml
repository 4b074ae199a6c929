# A regression test to start with. "explore --save-failures" adds files to this folder.
scenario: no guest is lost when one instance crashes and the other pauses
system: ../system.yaml
workload: {clients: 6, think: 10ms, duration: 3s}
faults:
  - {at: 500ms, for: 300ms, pause: n1}
  - {at: 1s, for: 300ms, crash: n0}
