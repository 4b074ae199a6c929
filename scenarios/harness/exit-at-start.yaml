# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node exits before replying to init. That is a violation (protocol/died), and the run cannot proceed without the
# node. The exit code is 1.
scenario: node exits at startup
system: mutex-ledger
host: nats
nodes:
  count: 2
  n2: {run: {command: [node, -e, 'console.error("startup failed"); process.exit(3)']}}
steps:
  - {client: c1, at: n1, do: balance}
checks: [protocol]
