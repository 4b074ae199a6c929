# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader is paused and partitioned while another one is elected and applies a transfer. When it resumes, it must
# confirm its leadership before it serves a read, and so it finds that it has been replaced.
scenario: deposed leader receives a linearizable read
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {pause: old}, as: paused}
  - {fault: {partition: [[old, c2], [a, b]]}}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c1, at: new, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c2, at: old, do: {balance-linearizable: {account: 1}}, background: true}
  - {heal: paused}
checks: [default, {linearizability: {model: bank}}, {serializability: {level: strict-serializable}}]
limits: {timeout: 10s, start: 30s}
requirements: [linearizable-read]
