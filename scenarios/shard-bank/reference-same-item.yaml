# yaml-language-server: $schema=../../specs/scenario.schema.json
# Several transfers need the same account at the same time. A later one is either aborted or finds the account unlocked
# again. Both outcomes are correct.
scenario: concurrent transfers contend for one account
system: shard-bank
nodes: {count: 9}
config: {items: 60, heartbeatMs: 200, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 21, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
      - {client: c2, at: n1, do: {transfer: {from: 1, to: 41, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
      - {client: c3, at: n4, do: {transfer: {from: 22, to: 21, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
      - {client: c4, at: n7, do: {transfer: {from: 42, to: 1, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
      - {client: c5, at: n7, do: {transfer: {from: 43, to: 44, amount: 1}}, expect: {result: applied}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [locks, lock-conflict]
