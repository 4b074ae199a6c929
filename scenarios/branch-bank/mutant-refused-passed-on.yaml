# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 refuses a withdrawal but still propagates it. The other branches subtract money that n1 never paid out.
scenario: refused withdrawal is propagated
system: branch-bank
nodes: {run: {mutant: refused-passed-on}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {withdraw: {amount: 130}}}
  - {until: settled}
expect: {fail: [exactly-once/ghost, replica-agreement/missing-writes]}
