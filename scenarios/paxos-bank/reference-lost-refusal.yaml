# yaml-language-server: $schema=../../specs/scenario.schema.json
# The receiver is held by another payment when the other cluster is asked, which aborts; and nobody hears of that for a while. What
# was aborted stays so, however often it is asked. Where an election comes between, the two payments do not meet: both may be done.
scenario: an abort that takes its time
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
