# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two transfers debit the same account concurrently. The locks are not checked, so both are validated against the full
# balance and both are prepared.
scenario: two transfers lock the same account
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: held-by-two}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 8}}}
      - {client: c2, at: n1, do: {transfer: {from: 1, to: 12, amount: 8}}}
faults:
  - {when: {message: 2PC-PREPARED}, delay: 50ms}
expect: {fail: [lock-safety/exclusive, money-conservation/overdraft, protocol/malformed]}
