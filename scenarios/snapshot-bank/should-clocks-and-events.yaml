# yaml-language-server: $schema=../../specs/scenario.schema.json
# One thing happens at a time, so each vector clock has one correct value. A refusal and a repeated `create` are no events.
scenario: exact clocks, and the fields of events
system: snapshot-bank
nodes: {count: 3}
config: {initialBalance: 10, late: [n3]}
steps:
  - {at: n3, create: {}, expect: ok}
  - {at: n3, create: {}, expect: ok}
  - {at: n1, create: {}, expect: ok}
  - {at: n3, send: {to: n1, amount: 11}, expect: refused}
  - {at: n3, send: {to: n1, amount: 4, tx: a}, expect: ok}
  - until: settled
  - {at: n1, snapshot: {snapshot: s1}, expect: ok}
  - until: settled
  - {at: n1, send: {to: n2, amount: 1, tx: b}, expect: ok}
emits:
  - {event: join, node: n1, expect: {account: n1, version: 0, balance: 10}, count: 1, requirement: local-events}
  - {event: join, node: n3, expect: {account: n3, version: 0, balance: 10}, count: 1, requirement: local-events}
  - {event: debit, node: n3, expect: {tx: a, amount: 4, previous: 0, version: 1, balance: 6}, count: 1, requirement: local-events}
  - {event: credit, node: n1, expect: {tx: a, amount: 4, previous: 0, version: 1, balance: 14}, count: 1, requirement: local-events}
  - {event: channel, node: n2, expect: {snapshot: s1, amount: 0, transfers.length: 0}, count: 2, requirement: local-events}
  - {event: join, node: n1, expect: {vclock.n1: 1}, requirement: exact-clocks}
  - {event: debit, node: n3, expect: {vclock.n1: 2, vclock.n2: 2, vclock.n3: 4}, requirement: exact-clocks}
  - {event: credit, node: n1, expect: {vclock.n1: 3, vclock.n3: 5}, requirement: exact-clocks}
  - {event: debit, node: n1, expect: {vclock.n1: 9}, requirement: exact-clocks}
