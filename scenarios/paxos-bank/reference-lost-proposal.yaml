# yaml-language-server: $schema=../../specs/scenario.schema.json
# The proposal for the first of two transfers is lost, and the leader crashes. The second transfer has been accepted.
# The next leader fills the slot before it and continues.
scenario: new leader fills the gap left by a lost proposal
system: paxos-bank
nodes: {count: 3}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
      - {client: c2, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {wait: 3s}
  - {client: c3, at: n2, do: {transfer: {from: 5, to: 6, amount: 1}}, expect: {result: applied}}
faults:
  - {when: {message: ACCEPT, from: n1, to: n2, nth: 1}, loss: 1}
  - {when: {message: ACCEPT, from: n1, to: n3, nth: 1}, loss: 1}
  - {when: {message: ACCEPTED, to: n1, nth: 3}, for: 2s, crash: n1}
finally: {balances: {3: 9, 4: 11, 5: 9, 6: 11}}
