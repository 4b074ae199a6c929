# yaml-language-server: $schema=../../specs/scenario.schema.json
# A payment finds its item held, and its client is told that the request has had no effect. It is carried out before the client asks
# again: had that gone away instead, it would have paid without knowing.
scenario: turned away, and carried out
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: conflict-and-kept}}
config: {items: 20}
steps:
  - {until: settled}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
      - {client: c2, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, after: 3ms}
expect: {fail: [exactly-once/ghost]}
