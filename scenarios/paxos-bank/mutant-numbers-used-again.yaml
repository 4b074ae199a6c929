# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader crashes after every node has accepted a transfer. The next leader re-proposes it and also assigns its slot
# to the next transfer.
scenario: new leader assigns two transfers to one slot
system: paxos-bank
host: sim
nodes: {count: 3, n2: {run: {mutant: numbers-used-again}}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: n2, do: {transfer: {from: 3, to: 4, amount: 1}}}
faults:
  - {when: {message: COMMIT, from: n1}, loss: 1}
  - {at: 0ms, for: 2500ms, loss: 1, only: {message: PREPARE, from: n3}}
  - {when: {event: accepted, node: n1, nth: 2}, for: 1500ms, crash: n1}
  - {when: {message: ACCEPT, from: n2, to: n1, nth: 1}, loss: 1}
  - {when: {message: ACCEPT, from: n2, to: n3, nth: 1}, loss: 1}
  - {when: {message: ACCEPT, from: n2, to: n1, nth: 1}, for: 3s, pause: n2}
expect: {fail: [consensus/value]}
