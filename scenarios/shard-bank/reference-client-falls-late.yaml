# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client crashes after its commit has reached one of two clusters. The other cluster is prepared and receives no
# decision, so it asks the first cluster and then commits too.
scenario: client crashes while it sends its decision
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: leader of g1, as: sender, others: [spare-1, spare-2]}
  - {until: leader of g2, as: receiver, others: [spare-3, spare-4]}
  - {fault: {partition: [[c1, c2], [spare-1, spare-2, spare-3, spare-4]], drop: true}}  # no competing elections
  - {fault: {partition: {oneWay: [[c1], [n4, n5, n6]]}, drop: true, only: {message: 2PC-COMMIT}}}
  - {fault: {when: {message: 2PC-ACK, to: c1}, crash: c1}}
  - {client: c1, at: sender, do: {transfer: {from: 1, to: 11, amount: 4, via: receiver}}, background: true}
  - {until: {message: 2PC-COMMIT, from: c1}}
  - {until: settled}
  - {client: c2, at: receiver, do: {balance: {account: 11}}, expect: {balance: 14}, requirement: ask-for-decision}
  - {client: c2, at: receiver, do: {transfer: {from: 11, to: 12, amount: 14}}, expect: {result: applied}}
finally: {balances: {1: 6, 11: 0, 12: 24}}
limits: {timeout: 20s, start: 30s}
requirements: [ask-for-decision, pass-on-decision, atomic-commit]
