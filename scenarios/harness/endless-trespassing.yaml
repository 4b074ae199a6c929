# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node publishes to a forbidden subject without end. The harness kills it after 100 attempts. The scenario expects the
# violation, so the exit code is 0; without the "expect" line it is 1.
scenario: node keeps publishing to a forbidden subject
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, hammer]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance}
checks: [protocol]
limits: {quiet: 100ms, settle: 60s, timeout: 500ms}
expect: {fail: [protocol/misbehaved]}
