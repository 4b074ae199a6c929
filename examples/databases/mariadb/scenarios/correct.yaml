scenario: MariaDB at SERIALIZABLE is serializable across a crash
system: ../system.yaml
workload: {clients: 6, think: {uniform: [0ms, 20ms]}, duration: 6s}
faults:
  - {at: 2s, for: 200ms, crash: all}
