# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node runs under a shell, and the shell is killed. That ends the incarnation, so the harness must also kill the
# shell's children rather than leave them running. The scenario expects the violation, so the exit code is 0; without
# the "expect" line it is 1.
scenario: node's wrapper shell is killed
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [bash, -c, 'node scenarios/harness/nodes/hostile.js orphan; true']}}
steps:
  - {client: c1, at: n2, do: balance, expect: info}
checks: [protocol]
limits: {quiet: 100ms, timeout: 500ms}
expect: {fail: [protocol/died]}
