# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both contact servers are partitioned from their clusters but still consider themselves leaders. The client gets its
# votes from other nodes and then sends its commit to these two, which have no record of the transfer. They must not
# reject it.
scenario: deposed leaders receive a commit
system: shard-bank
nodes: {count: 6}
config: {items: 20, patienceMs: 1000}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1, via: n4}}}
  - {fault: {partition: [[n1, n4], [n2, n3, n5, n6]], drop: true}, as: apart}
  - {client: c1, at: n1, do: {transfer: {from: 2, to: 12, amount: 1, via: n4}}, expect: ok}
  - {heal: apart}
finally: {balances: {2: 9, 12: 11}}
