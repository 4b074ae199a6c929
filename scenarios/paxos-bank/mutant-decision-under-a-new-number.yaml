# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both clusters prepare a cross-cluster transfer and decide it. The decision is written to a new slot, so the transfer
# stays prepared.
scenario: decision is written to the wrong slot
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: decision-under-a-new-number}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
limits: {settle: 3s}
expect: {fail: [progress/unanswered, progress/unsettled]}
