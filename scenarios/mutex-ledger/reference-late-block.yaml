# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 pays n2, but the block is held on its way there. n2 then transfers more than its table shows. It must wait for the
# critical section and read its balance there, so the transfer succeeds. n3 does the same after a second payment.
scenario: transfer spends money from a block in flight
system: mutex-ledger
config: {initialBalance: 10}
steps:
  - {fault: {partition: {oneWay: [[n1], [n2]]}, only: {message: BLOCK}}, as: first}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 10}}, expect: ok}
  - {client: c2, at: n2, do: balance, expect: {balance: 10}}
  - {fault: {partition: {oneWay: [[n1], [n2]]}, for: 500ms}}
  - {heal: first}
  - {fault: {partition: {oneWay: [[n2], [n3]]}, only: {message: BLOCK}}, as: second}
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 20}}, expect: ok}
  - {fault: {partition: {oneWay: [[n2], [n3]]}, for: 500ms}}
  - {heal: second}
  - {client: c3, at: n3, do: {transfer: {to: n1, amount: 30}}, expect: ok}
finally: {balances: {n1: 30, n2: 0, n3: 0}}
limits: {timeout: 10s}
requirements: [refusal]
