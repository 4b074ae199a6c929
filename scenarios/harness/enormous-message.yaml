# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node sends a 9 MiB message. The broker's limit is 8 MiB, so the broker disconnects the node. That limit is
# Touchstone's, so the run is aborted, and the exit code is 4.
scenario: node exceeds the broker's payload limit
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, enormous]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance, expect: ok}
checks: [protocol]
limits: {quiet: 100ms, settle: 5s, timeout: 5s}
