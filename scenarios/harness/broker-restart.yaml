# yaml-language-server: $schema=../../specs/scenario.schema.json
# The broker restarts before any request is sent. Every node loses its connection, exits, and is restarted as a new
# incarnation, which then serves requests. This needs a broker, so it cannot be simulated.
scenario: broker restarts before the first request
system: mutex-ledger
host: nats
config: {initialBalance: 10}
steps:
  - {wait: 1s}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, expect: ok}
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 14}}, expect: {result: applied}}
  - {until: settled}
  - {client: c3, at: n3, do: balance, expect: {balance: 24}}
finally: {balances: {n1: 6, n2: 0, n3: 24}}
faults:
  - {at: 0ms, broker: restart}
