# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node publishes messages without end. The run ends when it exceeds the flood limit, which is far above what
# a correct node needs. The scenario expects the violation, so the exit code is 0; without the "expect" line it is 1.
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
expect: {fail: [protocol/misbehaved]}
