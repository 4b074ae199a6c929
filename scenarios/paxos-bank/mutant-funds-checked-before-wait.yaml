# yaml-language-server: $schema=../../specs/scenario.schema.json
# The account can afford either transfer, but not both. The second waits for the lock of the first, and is then applied.
scenario: funds are spent while a transfer waits for its lock
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: funds-checked-before-wait}}
config: {items: 20, lockWaitMs: 100}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 7}}}
      - {client: c2, at: n1, do: {transfer: {from: 1, to: 2, amount: 7}}, after: 3ms}
expect: {fail: [money-conservation/overdraft, protocol/malformed]}
