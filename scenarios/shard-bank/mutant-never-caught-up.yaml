# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower is down while transfers are applied. It restarts with its old balances and never receives the entries that
# it missed.
scenario: restarted follower never catches up
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: never-caught-up}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 5, to: 6, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 7, to: 8, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}}
faults:
  - {when: {message: transfer, from: c1, nth: 1}, for: 500ms, crash: n3}
expect: {fail: [exactly-once/everywhere, replica-agreement/final-balances]}
