# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every Hello of n3 is duplicated, and the one to n2 is held until both `create` requests have timed out.
scenario: create and Hello arrive twice
system: snapshot-bank
nodes: {count: 3}
config: {initialBalance: 10, late: [n3]}
steps:
  - {fault: {duplicate: 1, only: {message: Hello}}}
  - {fault: {partition: {oneWay: [[n3], [n2]]}}, as: split}
  - {client: c1, at: n3, create: {}}
  - {client: c2, at: n3, create: {}}
  - heal: split
  - until: settled
  - {client: c3, at: n3, create: {}, expect: ok}
  - {client: c3, at: n2, send: {to: n3, amount: 1}, expect: ok}
emits:
  - {message: Hello_ok, from: n1, count: 1, requirement: duplicate-hello}
limits: {timeout: 2s}
