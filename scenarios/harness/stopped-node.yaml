# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node is suspended (SIGSTOP) during the workload and resumed (SIGCONT) one second later. It then receives everything
# that was delivered in the meantime. No node is disconnected and no violation is reported, so the exit code is 0.
scenario: node is paused for one second
system: mutex-ledger
host: nats
workload: {clients: 3, operations: 150, mix: {transfer: 2, balance: 1}, amount: [1, 3]}
faults:
  - {at: 100ms, for: 1s, pause: n2}
limits: {quiet: 100ms}
