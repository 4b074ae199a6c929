# yaml-language-server: $schema=../../specs/scenario.schema.json
# Only n1's withdrawals reach n2, and they come after a deposit that is dropped. n2 must buffer them until the deposit
# is retransmitted. The first copy of n1's deposit to n3 arrives a second late, long after its retransmission, and must
# have no effect.
scenario: writes of one branch arrive out of order
system: branch-bank
config: {initialBalance: 100}
faults:
  - {when: {message: propagate_deposit, from: n1, to: n3, nth: 1}, delay: 1s, overtake: true}
steps:
  - {fault: {loss: 1, only: {message: propagate_deposit, from: n1, to: n2}}, as: lossy}
  - {client: c1, at: n1, do: {deposit: {amount: 50}}, expect: {balance: 150}}
  - {client: c1, at: n1, do: {withdraw: {amount: 60}}, expect: {result: applied, balance: 90}}
  - {client: c1, at: n1, do: {withdraw: {amount: 60}}, expect: {result: applied, balance: 30}}
  - {client: c1, at: n3, do: query, expect: {balance: 30}}
  - {client: c2, at: n2, do: query, expect: {balance: 100}, requirement: buffer-writes}
  - {heal: lossy}
  - {client: c1, at: n2, do: query, expect: {balance: 30}}
  - {until: settled}
  - {client: c1, at: n3, do: query, expect: {balance: 30}, requirement: duplicates}
finally: {balances: {joint: 30}}
limits: {timeout: 10s}
requirements: [buffer-writes, dependencies, causal-order, monotonic-writes]
