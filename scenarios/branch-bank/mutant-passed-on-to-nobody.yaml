# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each deposit is applied only at the branch that accepted it.
scenario: writes are not propagated
system: branch-bank
nodes: {run: {mutant: passed-on-to-nobody}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c2, at: n2, do: {deposit: {amount: 20}}}
  - {client: c3, at: n3, do: {deposit: {amount: 10}}}
  - {until: settled}
expect: {fail: [exactly-once/everywhere, replica-agreement/missing-writes]}
