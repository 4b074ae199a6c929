# yaml-language-server: $schema=../../specs/scenario.schema.json
# The receiver's account is locked by another transfer, so the participant votes to abort. Its votes are lost for a
# while. The transfer must stay aborted however often the coordinator retries. If an election intervenes, the two
# transfers do not conflict and both may be applied.
scenario: vote to abort is lost repeatedly
system: paxos-bank
nodes: {count: 6}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n4, do: {transfer: {from: 11, to: 2, amount: 1}}}
      - {client: c2, at: n1, after: 100ms, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARE, nth: 1}, for: 400ms, loss: 1, only: {message: 2PC-PREPARED}}
  - {when: {message: 2PC-PREPARE, nth: 1}, for: 1500ms, loss: 1, only: {message: 2PC-ABORT}}
