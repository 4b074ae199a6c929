# yaml-language-server: $schema=../../specs/scenario.schema.json
# Several transfers need the same account at the same time. A later one is either aborted or finds the account unlocked
# again. Both outcomes are correct.
scenario: concurrent transfers contend for one account
system: shard-bank
host: sim
nodes: {count: 9}
config: {items: 60}
steps:
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 21, amount: 1}}, expect: {anyOf: [{result: applied}, fail]}}
      - {client: c2, at: n1, do: {transfer: {from: 1, to: 41, amount: 1}}, expect: {anyOf: [{result: applied}, fail]}}
      - {client: c3, at: n4, do: {transfer: {from: 22, to: 21, amount: 1}}, expect: {anyOf: [{result: applied}, fail]}}
      - {client: c4, at: n7, do: {transfer: {from: 42, to: 1, amount: 1}}, expect: {anyOf: [{result: applied}, fail]}}
      - {client: c5, at: n7, do: {transfer: {from: 43, to: 44, amount: 1}}, expect: {result: applied}}
