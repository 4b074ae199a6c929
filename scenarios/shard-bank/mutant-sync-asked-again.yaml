# yaml-language-server: $schema=../../specs/scenario.schema.json
# The first syncs fail. Linux reports such an error only once, so a plain retry succeeds although the data of the first
# sync is not on disk.
scenario: node retries a failed sync without rewriting the data
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: sync-asked-again}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {at: 0ms, for: 20ms, failed-sync: [n2, n3]}
expect: {fail: [durability/unsafe]}
