# yaml-language-server: $schema=../../specs/scenario.schema.json
# The first of two transfers is lost when the leader crashes, but the followers have accepted the second. The next
# leader gets the second chosen and waits forever for the slot before it.
scenario: new leader leaves a gap in the log
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: gaps-left-open}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
      - {client: c2, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {wait: 3s}
  - {client: c3, at: n2, do: {transfer: {from: 5, to: 6, amount: 1}}}
faults:
  - {when: {message: ACCEPT, from: n1, to: n2, nth: 1}, loss: 1}
  - {when: {message: ACCEPT, from: n1, to: n3, nth: 1}, loss: 1}
  - {when: {message: ACCEPTED, to: n1, nth: 3}, for: 2s, crash: n1}
expect: {fail: [progress/unanswered]}
