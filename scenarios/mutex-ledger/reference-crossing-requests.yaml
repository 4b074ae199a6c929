# yaml-language-server: $schema=../../specs/scenario.schema.json
# The requests of two nodes cross three times. Each node receives the other's request while it waits for a reply. The
# first stamps are 9 at n2 and 10 at n1, which sort the other way round as text or by node ID.
scenario: two requests cross on the link
system: mutex-ledger
nodes: {count: 2}
config: {initialBalance: 10}
steps:
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 11}}, expect: refused, requirement: refusal}
  - {client: c1, at: n1, do: balance, expect: {balance: 10}}
  - {until: settled}
  - {fault: {delay: 100ms}}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}, expect: ok}
      - {client: c2, at: n2, do: {transfer: {to: n1, amount: 2}}, expect: ok}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}, expect: ok}
      - {client: c2, at: n2, do: {transfer: {to: n1, amount: 2}}, expect: ok}
  - together:
      - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}, expect: ok}
      - {client: c2, at: n2, do: {transfer: {to: n1, amount: 2}}, expect: ok}
finally: {balances: {n1: 13, n2: 7}}
limits: {timeout: 10s}
requirements: [queue-order, clock-on-receipt]
