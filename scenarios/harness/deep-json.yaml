# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node sends JSON that is nested 10,000 levels deep. No reader of the message may overflow its stack. The harness's
# limit is 64 levels. The run is aborted, so the exit code is 4.
scenario: node sends deeply nested JSON
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, depth]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance, expect: ok}
checks: [protocol]
limits: {quiet: 100ms, settle: 5s, timeout: 5s}
