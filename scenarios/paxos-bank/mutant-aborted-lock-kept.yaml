# yaml-language-server: $schema=../../specs/scenario.schema.json
# The receiver's account is locked by another transfer when the sender's cluster asks to prepare, so the transfer is
# aborted. The sender's account stays locked.
scenario: aborted transfer keeps its lock
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: aborted-lock-kept}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n4, do: {transfer: {from: 11, to: 2, amount: 1}}}
      - {client: c2, at: n1, after: 100ms, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, from: n1, nth: 1}, loss: 1}
expect: {fail: [lock-safety/left]}
