# yaml-language-server: $schema=../../specs/scenario.schema.json
# All three nodes request before they hear from each other, so every stamp is 1 and each node sees its own request
# first. Every node must break the tie by node ID, although n3's request reaches the others before n1's.
scenario: three requests have the same stamp
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {fault: {partition: [[n1], [n2], [n3]], for: 300ms}}
  - {fault: {partition: {oneWay: [[n1], [n2, n3]]}, for: 600ms}}
  - together:
      - {client: c3, at: n3, do: {transfer: {to: n1, amount: 3}}, expect: ok}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 2}}, expect: ok}
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}, expect: ok}
finally: {balances: {n1: 12, n2: 9, n3: 9}}
limits: {timeout: 10s}
requirements: [queue-order]
