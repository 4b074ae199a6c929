# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1's messages to n2 are held for three seconds, among them a request that is older than n2's. Meanwhile n2 gets n3's
# reply three times. n2 must not enter on those copies, on n1's reply from the previous round, or because it has waited
# long.
scenario: older request arrives three seconds late
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 1}}, expect: ok}
  - {client: c3, at: n3, do: {transfer: {to: n2, amount: 1}}, expect: ok}
  - {until: settled}
  - {fault: {duplicate: 1, copies: 2, only: {message: REPLY}}}
  - {fault: {partition: {oneWay: [[n1], [n2]]}, for: 3s}}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n3, amount: 4}}, expect: ok}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 5}}, expect: ok}
finally: {balances: {n1: 6, n2: 5, n3: 19}}
limits: {timeout: 15s}
requirements: [enter, tolerated-faults]
