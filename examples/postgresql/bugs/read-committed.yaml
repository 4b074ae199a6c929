# Both transactions read a1 before either writes it, so the second write overwrites the first.
scenario: read-then-write at READ COMMITTED
system: ../system.yaml
config:
  balances: {a1: 20, a2: 20, a3: 20}
  isolation: READ COMMITTED
  thinkMs: 500
steps:
  # Opens two connections, so that neither transfer has to wait for one.
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n1, do: read}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: a1, to: a2, amount: 5}}}
      - {client: c2, at: n1, do: {transfer: {from: a1, to: a3, amount: 7}}}
  - {client: c1, at: n1, do: read}
