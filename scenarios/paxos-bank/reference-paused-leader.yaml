# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader is paused while another one is elected. When it resumes, it proposes in its old ballot, and no acceptor may
# vote for it.
scenario: paused leader resumes after it has been replaced
system: paxos-bank
nodes: {count: 3}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {wait: 3s}
faults:
  - {when: {message: transfer, from: c1, nth: 1}, for: 1s, pause: n1}
  - {when: {message: transfer, from: c1, nth: 1}, for: 2s, loss: 1, only: {message: ACCEPTED, to: n1}}
finally: {balances: {1: 9, 2: 11}}
