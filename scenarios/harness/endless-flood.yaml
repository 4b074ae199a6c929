# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node publishes messages without end. The run is aborted when it exceeds the limit on traffic. That proves no bug, so
# the exit code is 4.
scenario: node floods the broker with messages
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, flood]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance}
checks: [protocol]
limits: {quiet: 3s, settle: 5m, timeout: 500ms}
