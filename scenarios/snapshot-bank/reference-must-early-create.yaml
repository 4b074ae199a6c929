# yaml-language-server: $schema=../../specs/scenario.schema.json
# The Hello from n3 to n2 is held until both `create` requests have timed out.
scenario: a second create waits for every node
system: snapshot-bank
nodes: {count: 3}
config: {initialBalance: 10, late: [n3]}
steps:
  - {fault: {partition: {oneWay: [[n3], [n2]]}}, as: split}
  - {client: c1, at: n3, create: {}}
  - {client: c2, at: n3, create: {}, expect: {anyOf: [fail, info]}, requirement: early-create}
  - heal: split
  - until: settled
  - {client: c3, at: n3, create: {}, expect: ok}
  - {client: c3, at: n2, send: {to: n3, amount: 1}, expect: ok}
limits: {timeout: 2s}
