# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node in turn is cut off, while clients use both sides. Either side may stop serving, but the two must not
# diverge, and an isolated node must not return stale balances.
scenario: each node is isolated in turn
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - together:
      - {client: c1, at: n1, do: {transfer: {from: a1, to: a4, amount: 1}}}
      - {client: c2, at: n2, do: {transfer: {from: a2, to: a4, amount: 1}}}
      - {client: c3, at: n3, do: {transfer: {from: a3, to: a4, amount: 1}}}
  - {fault: {partition: {isolate: n1}, drop: true}, as: split-n1}
  - {client: c4, at: n1, do: {transfer: {from: a1, to: a5, amount: 2}}, background: true}
  - {wait: 1500ms}
  - {client: c5, at: n2, do: {transfer: {from: a4, to: a1, amount: 3}}, background: true}
  - {client: c6, at: n3, do: {transfer: {from: a5, to: a1, amount: 4}}, background: true}
  - {wait: 300ms}
  - {client: c7, at: n1, do: read, background: true}
  - {client: c8, at: n2, do: read, background: true}
  - {wait: 2s}
  - {heal: split-n1}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {partition: {isolate: n2}, drop: true}, as: split-n2}
  - {client: c9, at: n2, do: {transfer: {from: a2, to: a5, amount: 2}}, background: true}
  - {wait: 1500ms}
  - {client: c10, at: n3, do: {transfer: {from: a4, to: a2, amount: 3}}, background: true}
  - {client: c11, at: n1, do: {transfer: {from: a5, to: a2, amount: 4}}, background: true}
  - {wait: 300ms}
  - {client: c12, at: n2, do: read, background: true}
  - {client: c13, at: n3, do: read, background: true}
  - {wait: 2s}
  - {heal: split-n2}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {partition: {isolate: n3}, drop: true}, as: split-n3}
  - {client: c14, at: n3, do: {transfer: {from: a3, to: a5, amount: 2}}, background: true}
  - {wait: 1500ms}
  - {client: c15, at: n1, do: {transfer: {from: a4, to: a3, amount: 3}}, background: true}
  - {client: c16, at: n2, do: {transfer: {from: a5, to: a3, amount: 4}}, background: true}
  - {wait: 300ms}
  - {client: c17, at: n3, do: read, background: true}
  - {client: c18, at: n1, do: read, background: true}
  - {wait: 2s}
  - {heal: split-n3}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
requirements: [tolerated-faults]
