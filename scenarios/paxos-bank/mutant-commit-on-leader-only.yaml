# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer goes from one cluster to the other. Both leaders apply it, but the four followers keep it on hold.
scenario: only the leaders apply a commit
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: commit-on-leader-only}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [exactly-once/everywhere, lock-safety/left, replica-agreement/final-balances]}
