# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node starts and subscribes but never replies to init. In real time it may only be slow, but the run cannot proceed
# without it. The exit code is 4.
scenario: node never replies to init
system: mutex-ledger
host: nats
nodes: {count: 1, run: {command: [node, scenarios/harness/nodes/mute.js]}}
steps:
  - {client: c1, at: n1, do: balance}
checks: [protocol]
limits: {start: 1s}
