# yaml-language-server: $schema=../../specs/scenario.schema.json
# There is no order across links. Messages from n1 to n3 are slow, so n2's block reaches n3 before its predecessor. An
# assertion fails, and n3 crashes on a valid message.
scenario: out-of-order block crashes the node
system: mutex-ledger
nodes: {run: {mutant: early-block-fatal}}
config: {initialBalance: 10}
faults:
  - {at: 0ms, delay: 300ms, only: {from: n1, to: n3}}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {to: n1, amount: 2}}}
expect: {fail: [progress/silent, protocol/died]}
