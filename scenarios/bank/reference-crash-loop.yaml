# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 and n2 can reach only n3, which restarts again and again while the cluster forms. If n3 forgets whom it has
# supported, n1 and n2 may both spend the same money.
scenario: the only link between two nodes keeps restarting
system: bank
host: sim
config: {accounts: 5, initialBalance: 20}
faults:
  - {at: 0ms, for: 4s, partition: {bridge: n3}, drop: true}
  - {at: 0ms, for: 1500ms, delay: 100ms}
  - {at: 200ms, for: 5ms, crash: n3}
  - {at: 300ms, for: 5ms, crash: n3}
  - {at: 400ms, for: 5ms, crash: n3}
  - {at: 500ms, for: 5ms, crash: n3}
  - {at: 600ms, for: 5ms, crash: n3}
  - {at: 700ms, for: 5ms, crash: n3}
  - {at: 800ms, for: 5ms, crash: n3}
steps:
  - {wait: 2s}
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a2, amount: 20}}, background: true}
  - {client: c2, at: n2, do: {transfer: {from: a1, to: a3, amount: 20}}, background: true}
  - {wait: 2s}
  - {wait: 2s}
  - together:
      - {client: c5, at: n1, do: {transfer: {from: a4, to: a5, amount: 1}}}
      - {client: c6, at: n2, do: {transfer: {from: a4, to: a5, amount: 2}}}
      - {client: c7, at: n3, do: {transfer: {from: a4, to: a5, amount: 3}}}
  - together:
      - {client: c5, at: n1, do: read}
      - {client: c6, at: n2, do: read}
      - {client: c7, at: n3, do: read}
requirements: [durable]
