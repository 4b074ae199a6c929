# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both contact servers are cut off from their clusters, and still take themselves for leaders. The client gets its votes from others, and
# then tells these two to commit a payment of which they know nothing. They do not turn it away.
scenario: a commit for leaders that were replaced
system: shard-bank
nodes: {count: 6}
config: {items: 20, patienceMs: 1000}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1, via: n4}}}
  - {fault: {partition: [[n1, n4], [n2, n3, n5, n6]], drop: true}, as: apart}
  - {client: c1, at: n1, do: {transfer: {from: 2, to: 12, amount: 1, via: n4}}, expect: ok}
  - {heal: apart}
finally: {balances: {2: 9, 12: 11}}
