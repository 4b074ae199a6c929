# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator sends several prepare requests, times out and aborts. One of the requests is delayed until after the
# abort, and the participant prepares the transfer again.
scenario: late prepare request locks an account for an aborted transfer
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: aborted-prepared-again}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {wait: 5s}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 4s, partition: [[n1, n2, n3], [n4, n5, n6]]}
  - {when: {message: 2PC-PREPARE, from: n1, to: n4, nth: 2}, delay: 6s, overtake: true}
expect: {fail: [lock-safety/two-phase]}
