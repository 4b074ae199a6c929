# yaml-language-server: $schema=../../specs/scenario.schema.json
# There is no order across links. Messages from n1 to n3 are slow, so n2's block reaches n3 before its predecessor. n3
# discards the block and never gets it again.
scenario: out-of-order block is discarded
system: mutex-ledger
nodes: {run: {mutant: early-block-dropped}}
config: {initialBalance: 10}
faults:
  - {at: 0ms, delay: 300ms, only: {from: n1, to: n3}}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 2}}}
expect: {fail: [exactly-once/everywhere, replica-agreement/missing-blocks]}
