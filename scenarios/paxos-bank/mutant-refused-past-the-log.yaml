# yaml-language-server: $schema=../../specs/scenario.schema.json
# The receiver's account is locked, so the participant votes to abort without logging that vote. The message is lost.
# When the coordinator retries, the participant votes to commit.
scenario: participant votes to abort, then to commit
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: refused-past-the-log}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n4, do: {transfer: {from: 11, to: 2, amount: 1}}}
      - {client: c2, at: n1, after: 100ms, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, from: n1, nth: 1}, loss: 1}
  - {when: {message: 2PC-ABORT, from: n4, to: n1}, loss: 1}
expect: {fail: [atomic-commit/decision]}
