# yaml-language-server: $schema=../../specs/scenario.schema.json
# A payment to the other cluster is prepared when its leader falls. The next one proposes it again as a payment within the
# cluster.
scenario: a new leader forgets the phase
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: prepared-as-plain}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
faults:
  - {when: {message: COMMIT, from: n1}, loss: 1}
  - {when: {message: 2PC-PREPARED, from: n1}, loss: 1}
  - {when: {event: accepted, node: n1, nth: 2}, for: 1s, crash: n1}
expect: {fail: [atomic-commit/phases, consensus/agreement, consensus/new-view, money-conservation/credit]}
