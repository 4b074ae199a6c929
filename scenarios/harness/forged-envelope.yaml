# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node puts another node's ID in the src field. The NATS subject determines the sender, so the receiver gets the true
# one. The scenario expects the violation, so the exit code is 0; without the "expect" line it is 1.
scenario: node forges the sender in the envelope
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, impostor]}}
steps:
  - {client: c1, at: n2, do: balance}
  - {client: c1, at: n1, do: balance, expect: ok}
checks: [protocol]
limits: {quiet: 100ms, settle: 5s, timeout: 5s}
expect: {fail: [protocol/envelope]}
