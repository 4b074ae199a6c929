# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant's leader crashes after voting. Another node leads that cluster when the transfer commits, but the
# decision is never sent to it.
scenario: coordinator sends the decision to a former leader
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: speaker-never-changes}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {wait: 3s}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 2s, crash: n4}
limits: {settle: 3s}
expect: {fail: [progress/unsettled]}
