# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node sends 1,000 random bytes. They are recorded verbatim and count as a protocol violation by that node. The
# scenario expects the violation, so the exit code is 0; without the "expect" line it is 1.
scenario: node sends random bytes
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, garbage]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance, expect: ok}
checks: [protocol]
limits: {quiet: 100ms, settle: 5s, timeout: 5s}
expect: {fail: [protocol/garbled]}
