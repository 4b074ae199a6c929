# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client reads a balance before any transfer has been made. The leader would reply after the next transfer, but none
# arrives.
scenario: read blocks until the first transfer
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: reads-wait-for-a-payment}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {balance: {account: 1}}}
expect: {fail: [progress/unanswered]}
