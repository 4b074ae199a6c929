# yaml-language-server: $schema=../../specs/scenario.schema.json
# The branch applies the deposit but returns a definite error to c1.
scenario: applied write is reported as failed
system: branch-bank
nodes: {run: {mutant: false-failure}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {until: settled}
expect: {fail: [exactly-once/ghost]}
