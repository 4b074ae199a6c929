# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator's requests to prepare are delayed until it has given up, and its decision to abort overtakes them. The
# participant must not keep the account locked for the aborted transfer, and the next transfer must succeed.
scenario: request to prepare arrives after the abort
system: paxos-bank
nodes: {count: 2}
config: {items: 20, clusters: 2, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {fault: {loss: 1, only: {message: 2PC-PREPARED}}, as: no-vote}
  - {fault: {delay: 2s, overtake: true, only: {message: 2PC-PREPARE}}, as: slow}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}, background: true}
  - {until: {message: 2PC-ABORT}}
  - {heal: slow}
  - {heal: no-vote}
  - {until: settled}
  - {client: c2, at: n1, do: {transfer: {from: 1, to: 11, amount: 2}}, expect: {result: applied}, requirement: locks}
finally: {balances: {1: 8, 11: 12}}
limits: {timeout: 10s, start: 30s}
requirements: [vote-to-abort, locks]
