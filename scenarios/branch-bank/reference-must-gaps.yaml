# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two requests name n1's second write in `also`. n2 has only the first, and must hold them. Meanwhile n1 retransmits the write about
# 150 times. Both branches spend the same money, so the deposit is applied to a negative balance.
scenario: requests wait for a write beyond a gap
system: branch-bank
nodes: {count: 2}
config: {initialBalance: 10, retransmitMs: 10}
steps:
  - {at: n1, deposit: {amount: 5}, expect: ok}
  - until: settled
  - {fault: {partition: [[n1], [n2]], drop: true}, as: split}
  - {at: n1, withdraw: {amount: 12, request: 3}, expect: {result: applied}}
  - {client: c2, at: n2, withdraw: {amount: 15}, expect: {result: applied}}
  - {client: r1, at: n2, raw: {type: query, clock: 1, seen: {}, also: [[n1, 2]]}, background: true, expect: {balance: {oneOf: [-12, -11]}}, requirement: also}
  - {client: r2, at: n2, raw: {type: deposit, tx: a, amount: 1, clock: 1, seen: {n2: 1}, also: [[n1, 2]]}, background: true, expect: {balance: -11}, requirement: also}
  - wait: 1500ms
  - heal: split
  - {at: n2, query: {}, expect: {seen.n1: 2}, requirement: retransmit}
emits:
  - {message: propagate_withdraw, from: n1, expect: {request: 3}, requirement: request-number}
finally: {balances: {joint: -11}}
limits: {timeout: 10s}
