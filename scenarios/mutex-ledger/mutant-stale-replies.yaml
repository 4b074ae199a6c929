# yaml-language-server: $schema=../../specs/scenario.schema.json
# The reply count is never reset, so on its second request n1 enters without waiting for any reply. No other node is
# requesting here, so the ledger stays correct only by luck.
scenario: replies to an earlier request are counted again
system: mutex-ledger
nodes: {run: {mutant: stale-replies}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
expect: {fail: [mutual-exclusion/stale-reply]}
