# yaml-language-server: $schema=../../specs/scenario.schema.json
# Transfers at and just above the balance, and then six at once that compete for the same money.
scenario: no account is overdrawn
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  # One unit too much is refused, and the exact balance is not.
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a5, amount: 21}}}
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a5, amount: 20}}}
  - {client: c1, at: n2, do: {transfer: {from: a2, to: a5, amount: 21}}}
  - {client: c1, at: n2, do: {transfer: {from: a2, to: a5, amount: 20}}}
  - {client: c1, at: n3, do: {transfer: {from: a3, to: a5, amount: 21}}}
  - {client: c1, at: n3, do: {transfer: {from: a3, to: a5, amount: 20}}}
  # Account a4 covers only one of these.
  - together:
      - {client: c1, at: n1, do: {transfer: {from: a4, to: a1, amount: 15}}}
      - {client: c2, at: n2, do: {transfer: {from: a4, to: a2, amount: 15}}}
      - {client: c3, at: n3, do: {transfer: {from: a4, to: a3, amount: 15}}}
      - {client: c4, at: n1, do: {transfer: {from: a4, to: a1, amount: 15}}}
      - {client: c5, at: n2, do: {transfer: {from: a4, to: a2, amount: 15}}}
      - {client: c6, at: n3, do: {transfer: {from: a4, to: a3, amount: 15}}}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
requirements: [refusal]
