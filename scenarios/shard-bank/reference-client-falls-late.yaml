# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client crashes after sending its commit to one of two clusters. The other cluster is prepared and receives no
# decision, so it asks the first cluster and then commits too.
scenario: client crashes while it sends its decision
system: shard-bank
nodes: {count: 6}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {until: settled}
  - {client: c2, at: n4, do: {balance: {account: 11}}, expect: {balance: 14}}
faults:
  - {when: {message: 2PC-COMMIT, from: c1, nth: 1}, crash: c1}
limits: {quiet: 2s}
finally: {balances: {1: 6, 11: 14}}
