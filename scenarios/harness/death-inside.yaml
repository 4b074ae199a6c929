# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node requests the lock, enters the critical section, and dies there. No other node can enter afterward, because this
# protocol does not tolerate crashes. The scenario expects the violation, so the exit code is 0; without the "expect"
# line it is 1.
scenario: node dies inside the critical section
system: mutex-ledger
host: nats
nodes:
  count: 3
  n3: {run: {command: [node, scenarios/harness/nodes/dies-inside.js]}}
steps:
  - {client: c1, at: n3, do: {transfer: {to: n1, amount: 4}}, expect: info}
  - {client: c2, at: n1, do: {transfer: {to: n2, amount: 4}}, expect: info}
checks: [protocol, mutual-exclusion]
limits: {quiet: 100ms, settle: 10s, timeout: 500ms}
expect: {fail: [protocol/died, mutual-exclusion/stuck]}
