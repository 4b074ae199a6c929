# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two nodes take turns, so each clock has one correct value. n2 receives n1's RELEASE twice.
scenario: exact clocks
system: mutex-ledger
nodes: {count: 2}
config: {initialBalance: 10}
faults:
  - {at: 0ms, duplicate: 1, only: {message: RELEASE, from: n1}}
steps:
  - {at: n1, transfer: {to: n2, amount: 2}, expect: ok}
  - until: settled
  - {at: n2, transfer: {to: n1, amount: 1}, expect: ok}
emits:
  - {message: REQUEST, from: n1, expect: {stamp: 1, clock: 2}, requirement: exact-clocks}
  - {message: REPLY, from: n2, expect: {clock: 4}, requirement: exact-clocks}
  - {message: BLOCK, from: n1, expect: {clock: 7}, requirement: exact-clocks}
  - {message: RELEASE, from: n1, expect: {clock: 9}, requirement: exact-clocks}
  - {message: REQUEST, from: n2, expect: {clock: 13}, requirement: exact-clocks}
