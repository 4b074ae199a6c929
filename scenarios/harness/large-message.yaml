# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node sends a 2 MiB message. The harness's limit is 1 MiB. The broker allows more, so that the harness can identify
# the sender. The run is aborted, so the exit code is 4.
scenario: node exceeds the harness's payload limit
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, large]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance, expect: ok}
checks: [protocol]
limits: {quiet: 100ms, settle: 5s, timeout: 5s}
