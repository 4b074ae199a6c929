# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator's leader crashes after the participant has voted. The participant times out and aborts on its own, and
# the coordinator's next leader commits.
scenario: participant aborts on its own after voting
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: aborted-by-participant}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 2s, crash: leader of g1}
expect: {fail: [atomic-commit/unilateral]}
