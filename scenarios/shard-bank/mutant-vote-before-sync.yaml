# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every acceptor votes first and syncs afterwards. The balances would go wrong only after a crash in between, but the
# order of disk writes and messages shows the bug in every run.
scenario: acceptors vote before they sync
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: vote-before-sync}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
expect: {fail: [durability/unsafe]}
