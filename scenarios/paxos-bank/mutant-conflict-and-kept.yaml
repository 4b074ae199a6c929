# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer finds its account locked, and the client receives an error that means the request had no effect. The
# transfer is applied before the client retries. A client that gave up instead would have paid without knowing.
scenario: transfer is rejected with a conflict, then applied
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
