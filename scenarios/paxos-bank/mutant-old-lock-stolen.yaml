# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant votes and is then partitioned away, so it must wait. After a timeout it releases the lock, and another
# transfer changes the account.
scenario: lock of an in-doubt transfer expires
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: old-lock-stolen}}
config: {items: 20}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
      - {client: c2, at: n4, after: 2s, do: {transfer: {from: 11, to: 12, amount: 1}}}
  - {wait: 3s}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 4s, partition: [[n1, n2, n3], [n4, n5, n6]]}
expect: {fail: [lock-safety/exclusive]}
