# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant's votes are lost until the coordinator times out. Meanwhile no read may show the change that is on
# hold. A vote arrives while the decision to abort is being replicated, and it must not change the decision. Afterwards
# both accounts must be unlocked.
scenario: vote arrives after the coordinator has timed out
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: coordinator}
  - {until: leader of g2, as: participant}
  - {fault: {partition: {oneWay: [[n4, n5, n6], [n1, n2, n3]]}, only: {message: 2PC-PREPARED}}, as: no-vote}
  - {client: c1, at: coordinator, do: {transfer: {from: 1, to: 11, amount: 1}}, background: true}
  - {until: {message: 2PC-PREPARED}}
  - together:
      - {client: c2, at: coordinator, do: {balance: {account: 1}}}
      - {client: c3, at: participant, do: {balance: {account: 11}}}
      - {client: c4, at: participant, do: {balance-eventual: {account: 11}}}
  # The next proposal is the decision to abort.
  - {fault: {delay: 200ms, only: {message: ACCEPTED, to: coordinator}}, as: slow}
  - {until: {message: ACCEPT}}
  - {heal: no-vote}
  - {wait: 500ms}
  - {heal: slow}
  - {until: settled}
  - {client: c2, at: n1, do: {transfer: {from: 1, to: 11, amount: 2}}, expect: {result: applied}}
finally: {anyOf: [{balances: {1: 8, 11: 12}}, {balances: {1: 7, 11: 13}}]}
limits: {timeout: 10s, start: 30s}
requirements: [decision, hidden-holds, one-value, atomic-commit]
