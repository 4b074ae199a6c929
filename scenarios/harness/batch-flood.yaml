# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node publishes large batches without end. Every line counts against the limit on traffic, so the run is aborted after
# about thirty batches. The exit code is 4.
scenario: node floods the broker with batches
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, batchFlood]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance}
checks: [protocol]
limits: {quiet: 3s, settle: 5m, timeout: 500ms}
