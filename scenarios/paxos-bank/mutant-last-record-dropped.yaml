# yaml-language-server: $schema=../../specs/scenario.schema.json
# A backup falls as it votes, when all that it has written is synced, and cuts off the last record as if it were torn.
scenario: the end of a whole log is cut off
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: last-record-dropped}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: ACCEPTED, from: n3, nth: 1}, for: 100ms, crash: n3}
expect: {fail: [durability/lost]}
