# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each node in turn is paused for long enough to be replaced. A read is waiting when it resumes, and must not get the
# old balances.
scenario: each node is paused in turn
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - together:
      - {client: c1, at: n1, do: {transfer: {from: a1, to: a4, amount: 1}}}
      - {client: c2, at: n2, do: {transfer: {from: a2, to: a4, amount: 1}}}
      - {client: c3, at: n3, do: {transfer: {from: a3, to: a4, amount: 1}}}
  - {fault: {pause: n1}, as: stop-n1}
  - {wait: 1500ms}
  - {client: c4, at: n2, do: {transfer: {from: a1, to: a5, amount: 2}}, background: true}
  - {client: c5, at: n3, do: {transfer: {from: a4, to: a1, amount: 3}}, background: true}
  - {wait: 300ms}
  - {client: c6, at: n1, do: read, background: true}
  - {wait: 50ms}
  - {heal: stop-n1}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {pause: n2}, as: stop-n2}
  - {wait: 1500ms}
  - {client: c7, at: n3, do: {transfer: {from: a2, to: a5, amount: 2}}, background: true}
  - {client: c8, at: n1, do: {transfer: {from: a4, to: a2, amount: 3}}, background: true}
  - {wait: 300ms}
  - {client: c9, at: n2, do: read, background: true}
  - {wait: 50ms}
  - {heal: stop-n2}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
  - {fault: {pause: n3}, as: stop-n3}
  - {wait: 1500ms}
  - {client: c10, at: n1, do: {transfer: {from: a3, to: a5, amount: 2}}, background: true}
  - {client: c11, at: n2, do: {transfer: {from: a4, to: a3, amount: 3}}, background: true}
  - {wait: 300ms}
  - {client: c12, at: n3, do: read, background: true}
  - {wait: 50ms}
  - {heal: stop-n3}
  - {wait: 1s}
  - together:
      - {client: c1, at: n1, do: read}
      - {client: c2, at: n2, do: read}
      - {client: c3, at: n3, do: read}
requirements: [tolerated-faults]
