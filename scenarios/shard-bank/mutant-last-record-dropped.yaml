# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower crashes as it votes, with all of its writes synced. On restart it truncates the last record of its log as
# if it were torn.
scenario: recovery drops an intact last record
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: last-record-dropped}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: ACCEPTED, from: n3, nth: 1}, for: 100ms, crash: n3}
expect: {fail: [durability/lost]}
