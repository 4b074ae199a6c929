# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both contact servers have been replaced as leaders when they are told to commit. They know nothing of the payment, and say that it is
# not prepared: the client gives up, and both clusters hold their items for ever.
scenario: a commit is turned away by old leaders
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: commit-unknown-to-old-leader}}
config: {items: 20, patienceMs: 1000}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1, via: n4}}}
  - {fault: {partition: [[n1, n4], [n2, n3, n5, n6]], drop: true}, as: apart}
  - {client: c1, at: n1, do: {transfer: {from: 2, to: 12, amount: 1, via: n4}}}
  - {heal: apart}
expect: {fail: [lock-safety/left]}
