# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader crashes, and the promises of the next election are delayed until the candidate has tried again with a
# higher ballot, which no other node has heard of. A promise for the old ballot must not count for the new one.
scenario: promise arrives after the candidate has moved on
system: paxos-bank
nodes: {count: 3}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {partition: [[a], [b]], only: {message: ACK}}, as: slow}
  - {fault: {crash: old}}
  - {until: {message: ACK}}
  - {fault: {loss: 1, only: {message: PREPARE}}, as: lost}
  # Each attempt sends two PREPAREs, so both nodes have tried again by then.
  - {until: {message: PREPARE, nth: 8}}
  - {heal: slow}
  - {wait: 500ms}
  - {heal: lost}
  - {until: leader of g1, among: [a, b], as: new}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 2}}}
limits: {timeout: 10s, start: 30s}
requirements: [elected-by-quorum]
