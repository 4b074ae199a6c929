# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node puts text into its messages and stderr that a terminal, a CI server or an XML parser would interpret, and then
# dies. Reports must escape that text. The scenario expects the violation, so the exit code is 0; without the "expect"
# line it is 1.
scenario: node emits terminal and CI control sequences
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, scenarios/harness/nodes/hostile.js, painter]}}
steps:
  - {client: c1, at: n2, do: balance, expect: info}
checks: [protocol]
limits: {quiet: 100ms, timeout: 500ms}
expect: {fail: [protocol/unknown-type, protocol/malformed, protocol/envelope, protocol/misbehaved, protocol/died]}
