scenario: n3 comes back, and catches up
system: mutex-ledger
steps:
  - {fault: {partition: {isolate: n3}}, as: away}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 4}}, expect: info}
  - {heal: away}
  - {until: settled}
  - together:
      - {client: c1, at: n3, do: balance}
      - {client: c2, at: n2, do: {transfer: {to: n3, amount: 1}}, after: 5ms}
finally: {balances: {n1: 6, n2: 13, n3: 11}}
