# yaml-language-server: $schema=../../specs/scenario.schema.json
# The sender has insufficient funds, and the receiver's cluster has already prepared the transfer. The transfer is
# aborted, but the receiver's account stays locked forever.
scenario: aborted transfer keeps its lock
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: aborted-lock-kept}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 11}}}
expect: {fail: [lock-safety/left]}
