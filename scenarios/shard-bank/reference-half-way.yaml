# yaml-language-server: $schema=../../specs/scenario.schema.json
# The client has sent its commit to one cluster and cannot reach the other. Once a read has returned the sender's
# balance after the transfer, no read may return the receiver's balance before it.
scenario: reads never observe half of a transfer
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: leader of g1, as: sender, others: [spare-1, spare-2]}
  - {until: leader of g2, as: receiver, others: [spare-3, spare-4]}
  - {fault: {partition: [[c1], [spare-1, spare-2, spare-3, spare-4]], drop: true}}  # no competing elections
  - {fault: {partition: [[n1, n2, n3], [n4, n5, n6]]}, as: split}
  - {fault: {partition: {oneWay: [[c1], [n4, n5, n6]]}, only: {message: 2PC-COMMIT}}, as: decision-held}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 1, via: receiver}}, background: true}
  - {until: {message: 2PC-ACK, to: c1}}
  - {client: c2, at: sender, do: {balance: {account: 1}}}
  - {client: c3, at: receiver, do: {balance: {account: 11}}, background: true}
  - {wait: 1s}
  - {heal: decision-held}
  - {heal: split}
checks: [default, {serializability: {level: strict-serializable}}]
limits: {timeout: 20s, start: 30s}
requirements: [latest-read, locked-read, serializable]
