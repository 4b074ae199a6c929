# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower catches up from a checkpoint, but forgets which slot last changed each account. The next transfer depends
# on such a slot, so the follower skips it.
scenario: follower installs an incomplete checkpoint
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: checkpoint-without-slots}}
config: {items: 20, checkpointEvery: 2}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 3, to: 4, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 5, to: 6, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 7, to: 8, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 9, to: 10, amount: 1}}}
  - {wait: 2s}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: transfer, from: c1, nth: 1}, for: 500ms, crash: n3}
expect: {fail: [exactly-once/everywhere, replica-agreement/final-balances]}
