# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both clusters restart while a transfer is prepared, and its votes are lost until the coordinator times out. A node that
# applied the transfer at prepare must recover its undo record and roll the change back.
scenario: prepared transfer is aborted after a restart
system: paxos-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, heartbeatMs: 100, patienceMs: 200}
steps:
  - {until: settled}
  - {fault: {loss: 1, only: {message: 2PC-PREPARED}}, as: no-vote}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}, background: true}
  - {until: {message: 2PC-PREPARED}}
  - {fault: {crash: [n1, n2]}, as: down}
  - {heal: down}
  - {until: leader of g1}
  - {wait: 4s}
  - {heal: no-vote}
  - {until: settled}
  - {client: c2, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}, expect: {result: applied}}
finally: {anyOf: [{balances: {1: 9, 11: 11}}, {balances: {1: 5, 11: 15}}]}
limits: {timeout: 10s, start: 30s}
requirements: [participant-decision, posts-after-restart, locks]
