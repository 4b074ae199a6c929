# yaml-language-server: $schema=../../specs/scenario.schema.json
# A local transfer credits the receiver while a cross-cluster transfer to it is in doubt. The cross-cluster transfer
# then commits with the balance that it saw when it was prepared.
scenario: commit overwrites a concurrent update
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: written-over}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
      - {client: c2, at: n4, after: 500ms, do: {transfer: {from: 12, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 1s, partition: [[n1, n2, n3], [n4, n5, n6]]}
expect: {fail: [lock-safety/exclusive, money-conservation/balance, serializability/duplicate-version, serializability/thin-air]}
