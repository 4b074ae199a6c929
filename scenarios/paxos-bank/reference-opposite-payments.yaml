# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two transfers go between the same two accounts in opposite directions. Neither may wait for the other
# forever, so both may be aborted. Neither may be half applied, and the accounts must be unlocked for the next transfer.
scenario: concurrent transfers in opposite directions
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
      - {client: c2, at: n4, do: {transfer: {from: 11, to: 1, amount: 3}}}
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}, expect: {result: applied}, requirement: locks}
finally:
  anyOf:
    - {balances: {1: 9, 11: 11}}
    - {balances: {1: 5, 11: 15}}
    - {balances: {1: 12, 11: 8}}
    - {balances: {1: 8, 11: 12}}
limits: {timeout: 10s, start: 30s}
requirements: [locks, vote, same-terms, vote-to-abort]
