# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower crashes as it votes, with all of its writes synced. It restarts with an empty log.
scenario: node discards its log on restart
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: log-discarded}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: ACCEPTED, from: n3, nth: 1}, for: 100ms, crash: n3}
expect: {fail: [durability/lost]}
