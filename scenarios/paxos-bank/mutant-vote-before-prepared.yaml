# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant votes when it is asked, and only then has its share prepared. If its leader fell in between, nobody in its
# cluster would know that it had voted.
scenario: a vote for what is not prepared
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: vote-before-prepared}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 2}, delay: 50ms}
expect: {fail: [atomic-commit/phases, protocol/malformed, serializability/thin-air]}
