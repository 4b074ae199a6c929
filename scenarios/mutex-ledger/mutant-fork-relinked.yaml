# yaml-language-server: $schema=../../specs/scenario.schema.json
# There is no order across links. Messages from n1 to n3 are slow, so n2's block reaches n3 before its predecessor. n3
# links the block to its own last block instead of verifying it, so its chain differs from the others.
scenario: received block is relinked instead of verified
system: mutex-ledger
nodes: {run: {mutant: fork-relinked}}
config: {initialBalance: 10}
faults:
  - {at: 0ms, delay: 300ms, only: {from: n1, to: n3}}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 2}}}
expect: {fail: [replica-agreement/fork]}
