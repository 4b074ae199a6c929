# yaml-language-server: $schema=../../specs/scenario.schema.json
# The contact node is paused while it confirms its quorum. The replies to its heartbeat and its deadline both come due
# during the pause. When it resumes, it may propose the transfer or reject it, but must not do both.
scenario: quorum responds while the contact node is paused
system: shard-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 1000, patienceMs: 60000}
network: {delay: 5ms}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {wait: 100ms}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
faults:
  - {when: {message: transfer, nth: 2, after: 5ms}, for: 100ms, pause: n1}
limits: {quiet: 500ms, settle: 30s, timeout: 20s, start: 30s}
requirements: [rejected-for-good]
