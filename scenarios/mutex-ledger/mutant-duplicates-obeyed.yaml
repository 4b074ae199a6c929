# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every REQUEST is delivered and processed twice. n2 queues n1's request twice, and RELEASE removes only one entry. The
# other entry blocks n2 forever.
scenario: duplicate message is processed twice
system: mutex-ledger
nodes: {count: 2, run: {mutant: duplicates-obeyed}}
config: {initialBalance: 10}
faults:
  - {at: 0ms, duplicate: 1, only: {message: REQUEST}}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 1}}}
limits: {timeout: 1s}
expect: {fail: [mutual-exclusion/stuck]}
