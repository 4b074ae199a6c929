# yaml-language-server: $schema=../../specs/scenario.schema.json
# The sender has insufficient funds, and the receiver's cluster has already prepared the transfer. On abort, its contact
# server releases the account, but the other nodes of that cluster do not.
scenario: followers keep the lock of an aborted transfer
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: abort-on-leader-only}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 11}}}
expect: {fail: [lock-safety/left]}
