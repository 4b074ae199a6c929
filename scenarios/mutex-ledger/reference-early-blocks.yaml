# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1's block is held on its way to n4, and so is n2's. n4 receives blocks 3 and 4, then block 2, and block 1 last. It
# must buffer them all, show none of them in its balance until then, and append them in order.
scenario: several blocks arrive before their predecessor
system: mutex-ledger
nodes: {count: 4}
config: {initialBalance: 10}
steps:
  - {fault: {partition: {oneWay: [[n1], [n4]]}, only: {message: BLOCK}}, as: first}
  - {fault: {partition: {oneWay: [[n2], [n4]]}, only: {message: BLOCK}}, as: second}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 10}}, expect: ok}
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 20}}, expect: ok}
  - {client: c3, at: n3, do: {transfer: {to: n4, amount: 15}}, expect: ok}
  - {client: c3, at: n3, do: {transfer: {to: n4, amount: 15}}, expect: ok}
  - {heal: second}
  - {client: c4, at: n4, do: balance, expect: {balance: 10}}
  - {heal: first}
  - {client: c4, at: n4, do: {transfer: {to: n1, amount: 40}}, expect: ok}
finally: {balances: {n1: 40, n2: 0, n3: 0, n4: 0}}
limits: {timeout: 10s}
requirements: [early-blocks]
