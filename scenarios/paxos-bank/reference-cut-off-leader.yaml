# yaml-language-server: $schema=../../specs/scenario.schema.json
# One follower stops hearing the leader and starts an election. At that moment the leader loses the other follower too,
# so it still believes that it leads when its successor applies a transfer. It must not serve a linearizable read from
# its own replica.
scenario: leader is cut off just as another is elected
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {when: {message: PREPARE}, partition: [[old], [a, b]], drop: true}}
  - {fault: {partition: [[old], [a]], drop: true}}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c1, at: new, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - together:
      - {client: c2, at: old, do: {balance-linearizable: {account: 1}}}
      - {client: c3, at: old, do: {balance-linearizable: {account: 2}}}
      - {client: c1, at: old, do: {balance-own-writes: {account: 1}}}
checks: [default, {linearizability: {model: bank}}, {serializability: {level: strict-serializable}}]
limits: {timeout: 10s, start: 30s}
requirements: [elected-by-quorum]
