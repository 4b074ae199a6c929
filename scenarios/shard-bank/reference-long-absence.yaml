# yaml-language-server: $schema=../../specs/scenario.schema.json
# The first leader is down for so long that the others trim the log entries that it needs. It installs a checkpoint and
# must then have every balance.
scenario: node catches up from a checkpoint after a long outage
system: shard-bank
seed: 1
nodes: {count: 3}
config: {items: 6, checkpointEvery: 5}
workload: {clients: 2, operations: 30, mix: {transfer: 1}, amount: [1, 3]}
faults:
  - {when: {event: execute, nth: 3}, crash: leader of g1}
limits: {timeout: 20s, start: 30s}
requirements: [catch-up, restored-events, replicas-agree]
