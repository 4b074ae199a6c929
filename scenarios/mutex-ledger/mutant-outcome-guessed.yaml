# yaml-language-server: $schema=../../specs/scenario.schema.json
# c2's transfer is lost on the way to n2, and c2 times out. When the harness asks for its outcome at the end, every node
# reports it as applied.
scenario: node reports an unknown transaction as applied
system: mutex-ledger
nodes: {run: {mutant: outcome-guessed}}
config: {initialBalance: 10}
faults:
  - {at: 0ms, loss: 1, only: {message: transfer, from: c2}}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {to: n3, amount: 1}}, expect: info}
limits: {timeout: 1s}
expect: {fail: [exactly-once/outcome]}
