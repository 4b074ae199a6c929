# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node in turn can send but hears nothing, so a transfer that it passes on may be applied without its knowledge. It
# must not report that transfer as refused or failed.
scenario: a node can send but not receive
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - together:
      - {client: c1, at: n1, do: {transfer: {from: a1, to: a4, amount: 1}}}
      - {client: c2, at: n2, do: {transfer: {from: a2, to: a4, amount: 1}}}
      - {client: c3, at: n3, do: {transfer: {from: a3, to: a4, amount: 1}}}
  - {fault: {partition: {oneWay: [[n2, n3], [n1]]}, drop: true}, as: deaf-n1}
  - {client: c4, at: n1, do: {transfer: {from: a1, to: a5, amount: 2}}, background: true}
  - {wait: 3500ms}
  - {heal: deaf-n1}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {partition: {oneWay: [[n3, n1], [n2]]}, drop: true}, as: deaf-n2}
  - {client: c5, at: n2, do: {transfer: {from: a2, to: a5, amount: 2}}, background: true}
  - {wait: 3500ms}
  - {heal: deaf-n2}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {partition: {oneWay: [[n1, n2], [n3]]}, drop: true}, as: deaf-n3}
  - {client: c6, at: n3, do: {transfer: {from: a3, to: a5, amount: 2}}, background: true}
  - {wait: 3500ms}
  - {heal: deaf-n3}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
requirements: [forwarded-errors]
