# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client crashes after both clusters have prepared its transfer and before it sends a decision, so both are in doubt.
# Both accounts stay locked, and transfers that need them are rejected. Other transfers proceed.
scenario: client crashes between the two phases
system: shard-bank
nodes: {count: 6}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {client: c2, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: fail}
  - {client: c2, at: n1, do: {transfer: {from: 3, to: 12, amount: 1}}, expect: {result: applied}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 2}, crash: c1}
limits: {quiet: 2s}
finally: {balances: {1: 10, 2: 10, 3: 9, 11: 10, 12: 11}}
