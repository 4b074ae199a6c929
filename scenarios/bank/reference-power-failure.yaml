# yaml-language-server: $schema=../../specs/scenario.schema.json
# All nodes crash right after transfers were acknowledged, twice. The bank must recover the transfers from disk. In the
# simulator, unsynced writes are lost.
scenario: all nodes crash at once
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - together:
      - {client: c1, at: n1, do: {transfer: {from: a1, to: a4, amount: 2}}}
      - {client: c2, at: n2, do: {transfer: {from: a2, to: a4, amount: 3}}}
      - {client: c3, at: n3, do: {transfer: {from: a3, to: a4, amount: 4}}}
  - {fault: {crash: [n1, n2, n3]}, as: first}
  - {heal: first}
  - {wait: 2s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - together:
      - {client: c1, at: n1, do: {transfer: {from: a1, to: a5, amount: 2}}}
      - {client: c2, at: n2, do: {transfer: {from: a2, to: a5, amount: 3}}}
      - {client: c3, at: n3, do: {transfer: {from: a3, to: a5, amount: 4}}}
  - {fault: {crash: [n1, n2, n3]}, as: second}
  - {heal: second}
  - {wait: 2s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
requirements: [durable]
