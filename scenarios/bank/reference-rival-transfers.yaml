# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 and n2 are never up together. Each receives a transfer of the same money, and crashes before it can pass it on.
# They return in turn. Once a read has shown one transfer, the other must not replace it.
scenario: two nodes return with conflicting transfers
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {fault: {crash: n2}, as: absent}
  # While n3 is down, n1 gets a head start in any election.
  - {fault: {crash: n3, for: 1s}}
  - {wait: 3s}
  - {fault: {partition: {isolate: n1}, drop: true}, as: split-n1}
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a2, amount: 20}}, background: true}
  - {wait: 50ms}
  - {fault: {crash: n1}, as: down-n1}
  - {wait: 50ms}
  - {heal: split-n1}
  - {heal: absent}
  # While n3 is down, n2 gets a head start in any election.
  - {fault: {crash: n3, for: 3s}}
  - {wait: 5s}
  - {fault: {partition: {isolate: n2}, drop: true}, as: split-n2}
  - {client: c2, at: n2, do: {transfer: {from: a1, to: a3, amount: 20}}, background: true}
  - {wait: 50ms}
  - {fault: {crash: n2}, as: down-n2}
  - {wait: 50ms}
  - {heal: split-n2}
  - {heal: down-n1}
  - {wait: 2s}
  - {client: c3, at: n1, do: read, background: true}
  - {wait: 500ms}
  - {fault: {crash: n1}, as: again}
  - {heal: down-n2}
  - {wait: 2s}
  - {client: c4, at: n2, do: read, background: true}
  - {wait: 500ms}
  - {heal: again}
  - {wait: 2s}
  - together:
      - {client: c5, at: n1, do: {transfer: {from: a4, to: a5, amount: 1}}}
      - {client: c6, at: n2, do: {transfer: {from: a4, to: a5, amount: 2}}}
      - {client: c7, at: n3, do: {transfer: {from: a4, to: a5, amount: 3}}}
  - together:
      - {client: c5, at: n1, do: read}
      - {client: c6, at: n2, do: read}
      - {client: c7, at: n3, do: read}
requirements: [tolerated-faults]
