scenario: the server crashes under load
system: ../system.yaml
workload: {operations: 300}
faults:
  - {when: {message: transfer_ok, nth: 20}, for: 10ms, crash: n1}
