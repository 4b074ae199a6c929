# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 lacks c1's deposit but has as many writes of its own. Messages from n1 to n2 are dropped for three seconds. n1 must
# keep retransmitting, although n3 has acknowledged. n2 must hold c1's query that long, and other writes must not
# release it.
scenario: request is held for three seconds
system: branch-bank
config: {initialBalance: 100}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}, drop: true}, as: split}
  - {client: c1, at: n1, do: {deposit: {amount: 40}}, expect: {balance: 140}}
  - {client: c2, at: n2, do: {deposit: {amount: 1}}, expect: {balance: 101}}
  - {fault: {partition: {oneWay: [[n1], [n2]]}, drop: true, for: 3s}}
  - {heal: split}
  - together:
      - {client: c1, at: n2, do: query, expect: {balance: {between: [141, 147]}}}
      - {client: c2, at: n2, do: {deposit: {amount: 2}}, expect: ok, requirement: serve-others}
      - {client: c3, at: n3, do: {deposit: {amount: 4}}, expect: ok}
finally: {balances: {joint: 147}}
limits: {timeout: 15s}
requirements: [hold, retransmit, progress]
