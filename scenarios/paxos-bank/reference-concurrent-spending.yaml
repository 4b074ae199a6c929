# yaml-language-server: $schema=../../specs/scenario.schema.json
# Three transfers, each of which the account could afford alone, arrive while replication is slow. At most one may be
# applied.
scenario: concurrent transfers spend the same money
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: coordinator}
  - {until: leader of g2, as: participant}
  - {fault: {delay: 100ms, only: {message: ACCEPTED}}}
  - together:
      - {client: c1, at: coordinator, do: {transfer: {from: 1, to: 2, amount: 7}}}
      - {client: c2, at: coordinator, do: {transfer: {from: 1, to: 11, amount: 7}}}
      - {client: c3, at: coordinator, do: {transfer: {from: 1, to: 3, amount: 7}}}
  - together:
      - {client: c1, at: coordinator, do: {transfer: {from: 4, to: 12, amount: 7}}}
      - {client: c2, at: coordinator, do: {transfer: {from: 4, to: 5, amount: 7}}}
      - {client: c3, at: participant, do: {transfer: {from: 12, to: 13, amount: 7}}}
finally: {balances: {1: {oneOf: [3, 10]}, 4: {oneOf: [3, 10]}}}
limits: {timeout: 10s, start: 30s}
requirements: [locks, refusal, money-conserved]
