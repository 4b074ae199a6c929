# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two transfers debit the same account concurrently. The locks are not checked, so both are validated against the full
# balance and both are prepared.
scenario: two transfers lock the same account
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: held-by-two}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 8}}}
      - {client: c2, at: n1, do: {transfer: {from: 1, to: 12, amount: 8}}}
expect: {fail: [lock-safety/exclusive, money-conservation/balance, money-conservation/overdraft, protocol/malformed, serializability/duplicate-version, serializability/thin-air]}
