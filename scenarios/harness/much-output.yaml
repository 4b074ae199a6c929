# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node writes 128 MiB to stdout. The harness reads all of it, so the node never blocks, and keeps the first 4 MiB.
# That is not a violation, so the exit code is 0.
scenario: node writes 128 MiB to stdout
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, chatter]}}
steps:
  - {client: c1, at: n2, do: balance, expect: ok}
checks: [protocol]
limits: {quiet: 100ms, settle: 5s, timeout: 30s}
