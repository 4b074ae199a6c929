# yaml-language-server: $schema=../../specs/scenario.schema.json
# The receiver's account is locked by another transfer, so the participant votes to abort. Its votes are lost until the
# account is free again. The transfer must stay aborted however often the coordinator retries.
scenario: vote to abort is lost repeatedly
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: coordinator}
  - {until: leader of g2, as: participant}
  - {fault: {loss: 1, only: {message: 2PC-PREPARED}}, as: no-vote}
  - {fault: {loss: 1, only: {message: 2PC-ABORT}}, as: no-refusal}
  - {client: c1, at: participant, do: {transfer: {from: 11, to: 2, amount: 1}}, background: true}
  - {until: {message: 2PC-PREPARED}}
  - {client: c2, at: coordinator, do: {transfer: {from: 1, to: 11, amount: 1}}, background: true}
  - {until: {message: 2PC-ABORT}}
  - {heal: no-vote}
  - {wait: 1500ms}
  - {heal: no-refusal}
  - {until: settled}
  - {client: c3, at: n1, do: {transfer: {from: 1, to: 11, amount: 2}}, expect: {result: applied}, requirement: locks}
limits: {timeout: 10s, start: 30s}
requirements: [vote-to-abort, aborted-transfer]
