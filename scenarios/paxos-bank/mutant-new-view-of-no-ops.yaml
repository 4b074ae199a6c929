# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader crashes after every node has accepted a transfer. The next leader finds the transfer in the promises but
# proposes a no-op for its slot. It then crashes too, before any other node receives that proposal.
scenario: new leader replaces an accepted value with a no-op
system: paxos-bank
host: sim
nodes: {count: 3, n2: {run: {mutant: new-view-of-no-ops}}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: COMMIT, from: n1}, loss: 1}
  - {at: 0ms, for: 2s, loss: 1, only: {message: PREPARE, from: n3}}
  - {when: {event: accepted, node: n1, nth: 2}, for: 1s, crash: n1}
  - {when: {message: NEW-VIEW, from: n2, to: n3, nth: 1}, loss: 1}
  - {when: {message: NEW-VIEW, from: n2, to: n3, nth: 1}, for: 1s, crash: n2}
expect: {fail: [consensus/agreement, consensus/new-view]}
