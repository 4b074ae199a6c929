# yaml-language-server: $schema=../../specs/scenario.schema.json
# A proposal from n1 to n2 is delayed by two seconds. Meanwhile n1 crashes and n2 promises a higher ballot to n3. Then
# n2 crashes, restarts without that promise, and votes for the old proposal.
scenario: acceptor forgets its promise in a crash
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: promise-forgotten}}
config: {items: 20}
steps:
  - {wait: 100ms}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {wait: 2500ms}
faults:
  - {when: {message: COMMIT, from: n1}, loss: 1}
  - {when: {message: ACCEPT, from: n1, to: n2, nth: 1}, delay: 2s}
  - {when: {event: accepted, node: n1, nth: 2}, for: 3s, crash: n1}
  - {at: 0ms, for: 2s, loss: 1, only: {message: PREPARE, from: n2}}
  - {at: 2080ms, for: 300ms, partition: {isolate: n3}}
  - {at: 2085ms, for: 10ms, crash: n2}
expect: {fail: [consensus/promise]}
