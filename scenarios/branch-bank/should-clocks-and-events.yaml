# yaml-language-server: $schema=../../specs/scenario.schema.json
# Nothing is retransmitted in this run, so each clock has one correct value. n1 receives an invalid request and two writes. n2 receives
# the deposit, a query that it must hold, and two copies of the withdrawal.
scenario: exact clocks, and the fields of events
system: branch-bank
host: sim
nodes: {count: 2}
config: {initialBalance: 10, retransmitMs: 250}
faults:
  - {at: 0ms, duplicate: 1, only: {message: propagate_withdraw}}
steps:
  - {at: n1, deposit: {amount: 0, request: 1}, expect: {code: 12}}
  - {at: n1, deposit: {amount: 5, request: 2}, expect: ok}
  - until: settled
  - {fault: {partition: {oneWay: [[n1], [n2]]}, for: 100ms}}
  - {at: n1, withdraw: {amount: 3, request: 3}, expect: ok}
  - {at: n2, query: {request: 4}, expect: {balance: 12}}
  - until: settled
  - {at: n2, query: {request: 5}, expect: {balance: 12}}
emits:
  - {event: receive, node: n1, expect: {from: c1}, count: 3, requirement: local-events}
  - {event: receive, node: n2, having: {interface: propagate_deposit}, expect: {from: n1, by: n1, seq: 1}, requirement: local-events}
  - {event: receive, node: n2, having: {interface: propagate_withdraw}, expect: {from: n1, by: n1, seq: 2}, count: 2, requirement: local-events}
  - {event: hold, expect: {interface: query, from: c1}, count: 1, requirement: local-events}
  - {event: receive, node: n1, having: {request: 1}, expect: {clock: 2}, requirement: exact-clocks}
  - {message: propagate_deposit, expect: {clock: 4}, requirement: exact-clocks}
  - {message: propagate_withdraw, expect: {clock: 6}, requirement: exact-clocks}
  - {event: receive, node: n2, having: {request: 5}, expect: {clock: 9}, requirement: exact-clocks}
  - {message: propagate_deposit, expect: {balance: 15}, requirement: propagated-balance}
  - {message: propagate_withdraw, expect: {balance: 12}, requirement: propagated-balance}
