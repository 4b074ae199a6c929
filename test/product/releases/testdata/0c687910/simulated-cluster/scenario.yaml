scenario: the files of a real cluster run in the simulator
system: ../../e37c1a69/cluster/system.yaml
workload: {clients: 3, think: 40ms, duration: 4s}
faults:
  - {at: 1s, for: 500ms, crash: all}
