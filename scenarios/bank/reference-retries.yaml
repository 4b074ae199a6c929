# yaml-language-server: $schema=../../specs/scenario.schema.json
# A client repeats each transfer with the same tx, at the same node and at another. It must be applied only once.
scenario: repeated transfers are applied once
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a4, amount: 3, tx: t1}}}
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a4, amount: 3, tx: t1}}}
  - {client: c1, at: n2, do: {transfer: {from: a1, to: a4, amount: 3, tx: t1}}}
  - {client: c1, at: n2, do: {transfer: {from: a2, to: a4, amount: 3, tx: t2}}}
  - {client: c1, at: n2, do: {transfer: {from: a2, to: a4, amount: 3, tx: t2}}}
  - {client: c1, at: n3, do: {transfer: {from: a2, to: a4, amount: 3, tx: t2}}}
  - {client: c1, at: n3, do: {transfer: {from: a3, to: a4, amount: 3, tx: t3}}}
  - {client: c1, at: n3, do: {transfer: {from: a3, to: a4, amount: 3, tx: t3}}}
  - {client: c1, at: n1, do: {transfer: {from: a3, to: a4, amount: 3, tx: t3}}}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
requirements: [retry]
