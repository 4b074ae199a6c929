# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is in doubt when a second one needs its account. The second is aborted and releases a lock that it never
# held.
scenario: aborted transfer releases another transfer's lock
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: release-of-nothing}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {client: c2, at: n1, do: {transfer: {from: 2, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 2}, crash: c1}
expect: {fail: [lock-safety/owner]}
