# yaml-language-server: $schema=../../specs/scenario.schema.json
# A follower stays down until the other nodes have trimmed their logs. It receives a checkpoint and installs everything
# except the balances.
scenario: follower installs a checkpoint without its balances
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: checkpoint-without-balances}}
config: {items: 20, checkpointEvery: 2}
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
