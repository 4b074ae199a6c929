# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node in turn receives a transfer while it is cut off, and crashes before it can tell the others. If it
# acknowledged the transfer, no later read may miss it.
scenario: a node crashes before it can replicate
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
  - {wait: 100ms}
  - {fault: {crash: n1}, as: down-n1}
  - {heal: split-n1}
  - {wait: 1500ms}
  - {client: c5, at: n2, do: read, background: true}
  - {client: c6, at: n3, do: read, background: true}
  - {wait: 200ms}
  - {heal: down-n1}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {partition: {isolate: n2}, drop: true}, as: split-n2}
  - {client: c7, at: n2, do: {transfer: {from: a2, to: a5, amount: 2}}, background: true}
  - {wait: 100ms}
  - {fault: {crash: n2}, as: down-n2}
  - {heal: split-n2}
  - {wait: 1500ms}
  - {client: c8, at: n3, do: read, background: true}
  - {client: c9, at: n1, do: read, background: true}
  - {wait: 200ms}
  - {heal: down-n2}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {partition: {isolate: n3}, drop: true}, as: split-n3}
  - {client: c10, at: n3, do: {transfer: {from: a3, to: a5, amount: 2}}, background: true}
  - {wait: 100ms}
  - {fault: {crash: n3}, as: down-n3}
  - {heal: split-n3}
  - {wait: 1500ms}
  - {client: c11, at: n1, do: read, background: true}
  - {client: c12, at: n2, do: read, background: true}
  - {wait: 200ms}
  - {heal: down-n3}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
requirements: [durable]
