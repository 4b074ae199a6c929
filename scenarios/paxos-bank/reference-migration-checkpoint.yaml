# yaml-language-server: $schema=../../specs/scenario.schema.json
# One node of each cluster is down while accounts move, and the others trim their logs. The checkpoints that the two nodes
# install must include the moves.
scenario: nodes learn of migrations from checkpoints
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500, checkpointEvery: 2}
steps:
  - {until: settled}
  - {until: leader of g1, others: [a, b]}
  - {until: leader of g2, others: [c, d]}
  - {fault: {crash: [a, c]}, as: down}
  - {move: {accounts: [1], to: g2}, expect: ok}
  - {move: {accounts: [11], to: g1}, expect: ok}
  - {client: c1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {client: c1, do: {transfer: {from: 2, to: 12, amount: 1}}}
  - {heal: down}
limits: {timeout: 10s, start: 30s}
requirements: [migration-checkpoint]
