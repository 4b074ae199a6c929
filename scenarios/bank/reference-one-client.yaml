# yaml-language-server: $schema=../../specs/scenario.schema.json
# One client sends a transfer to each node in turn, and reads the result at the other two. There are no faults.
scenario: one client, no faults
system: bank
config: {accounts: 5, initialBalance: 20}
steps:
  - {wait: 2s}  # Time to elect a leader, if the bank has one.
  - {client: c1, at: n1, do: {transfer: {from: a1, to: a2, amount: 5}}}
  - {client: c1, at: n2, do: {balance: {account: a2}}}
  - {client: c1, at: n3, do: read}
  - {client: c1, at: n2, do: {transfer: {from: a2, to: a3, amount: 6}}}
  - {client: c1, at: n3, do: {balance: {account: a3}}}
  - {client: c1, at: n1, do: read}
  - {client: c1, at: n3, do: {transfer: {from: a3, to: a4, amount: 7}}}
  - {client: c1, at: n1, do: {balance: {account: a4}}}
  - {client: c1, at: n2, do: read}
requirements: [any-node, consistency, true-order]
