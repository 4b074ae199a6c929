# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant of a cross-cluster transfer votes and is then partitioned away. The client learns that the transfer
# was aborted. The participant is still in doubt, but it lets the same client's next transfer change the locked account.
scenario: a client's second transfer bypasses the lock of its first
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: held-by-client}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {client: c1, at: n4, do: {transfer: {from: 11, to: 12, amount: 1}}}
  - {wait: 2s}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 4s, partition: [[n1, n2, n3], [n4, n5, n6]]}
expect: {fail: [lock-safety/exclusive]}
