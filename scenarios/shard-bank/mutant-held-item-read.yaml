# yaml-language-server: $schema=../../specs/scenario.schema.json
# The client has sent its commit to one cluster and cannot reach the other. One read returns the sender's balance after
# the transfer, and a later read returns the receiver's balance before it.
scenario: reads observe half of a transfer
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: held-item-read}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
      - {client: c2, at: n1, after: 300ms, do: {balance: {account: 1}}}
      - {client: c3, at: n4, after: 350ms, do: {balance: {account: 11}}}
faults:
  - {when: {message: ACCEPTED, to: n1}, delay: 20ms}
  - {when: {message: 2PC-PREPARED, nth: 2}, for: 600ms, partition: [[c1], [n4, n5, n6]]}
  - {when: {message: 2PC-PREPARED, nth: 2}, for: 600ms, partition: [[n1, n2, n3], [n4, n5, n6]]}
checks: [{serializability: {level: strict-serializable}}]
expect: {fail: [serializability/G-single-realtime]}
