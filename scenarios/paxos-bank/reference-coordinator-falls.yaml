# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator's leader crashes while the participant is prepared and waiting for the decision. The next leader finds
# the transfer in the log and completes it.
scenario: coordinator crashes before it decides
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: coordinator}
  - {until: leader of g2, as: participant}
  - {fault: {when: {message: 2PC-PREPARED}, crash: coordinator}, as: down}
  - {client: c1, at: coordinator, do: {transfer: {from: 1, to: 11, amount: 4}}, background: true}
  - {until: {message: 2PC-PREPARED}}
  - {until: leader of g1}
  - {wait: 2s}
  - {heal: down}
  - {until: settled}
  - {client: c1, at: n5, do: {balance: {account: 11}}, expect: {balance: {oneOf: [10, 14]}}}
finally: {anyOf: [{balances: {1: 6, 11: 14}}, {balances: {1: 10, 11: 10}}]}
limits: {timeout: 10s, start: 30s}
requirements: [elected-by-quorum, participant-decision, atomic-commit, progress]
