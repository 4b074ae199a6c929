# yaml-language-server: $schema=../../specs/scenario.schema.json
# Messages to the leader become slower and slower, and then its own are lost. It keeps receiving replies to old
# heartbeats while its successor applies a transfer. Those replies do not confirm that it still leads, so it must not
# serve a linearizable read.
scenario: deposed leader still receives old heartbeat replies
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  # The delays add up. Each is shorter than the election timeout, so the leader never misses its quorum.
  - &slower {fault: {delay: 300ms, only: {to: old}}}
  - &pause {wait: 200ms}
  - *slower
  - *pause
  - *slower
  - *pause
  - *slower
  - *pause
  - *slower
  - *pause
  - *slower
  - *pause
  - *slower
  - *pause
  - *slower
  - *pause
  - {fault: {partition: {oneWay: [[old], [a, b]]}, drop: true}}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c1, at: new, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {fault: {partition: [[c2], [a, b]], drop: true}}
  - {client: c2, at: old, do: {balance-linearizable: {account: 1}}}
checks: [default, {linearizability: {model: bank}}, {serializability: {level: strict-serializable}}]
limits: {timeout: 10s, start: 30s}
requirements: [linearizable-read]
