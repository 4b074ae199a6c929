# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 propagates a deposit and acknowledges it to c1, but does not apply it to its own replica.
scenario: branch does not apply its own write
system: branch-bank
nodes: {run: {mutant: own-write-forgotten}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {until: settled}
expect: {fail: [exactly-once/everywhere, exactly-once/lost, replica-agreement/missing-writes]}
