scenario: the files of a real cluster run in the simulator
system: ../../e37c1a69/cluster/system.yaml
workload: {clients: 3, think: 100ms, duration: 3s}
faults:
  - {at: 1s, for: 500ms, crash: all}
