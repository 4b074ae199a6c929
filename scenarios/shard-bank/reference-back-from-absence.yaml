# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node is partitioned away while an account changes. When a client then reads the account, the node must catch up
# before it replies.
scenario: read from a node that missed a transfer
system: shard-bank
nodes: {count: 6}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c2, at: n3, do: {balance: {account: 1}}}
faults:
  - {when: {message: transfer, from: c1, nth: 1}, for: 1s, partition: [[n1, n2], [n3]]}
checks: [{serializability: {level: strict-serializable}}]
