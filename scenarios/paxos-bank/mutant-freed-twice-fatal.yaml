# yaml-language-server: $schema=../../specs/scenario.schema.json
# Only the leader locks the accounts of a transfer. The followers apply the transfer, release locks that they never
# acquired, and crash.
scenario: followers crash when they release a lock they do not hold
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: freed-twice-fatal}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
expect: {fail: [progress/silent, protocol/died]}
