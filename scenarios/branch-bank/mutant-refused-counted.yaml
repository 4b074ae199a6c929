# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 refuses a withdrawal but adds it to its write set. No other branch ever receives that write, so they hold c1's
# requests forever.
scenario: refused withdrawal is added to the write set
system: branch-bank
nodes: {run: {mutant: refused-counted}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {withdraw: {amount: 130}}}
  - {client: c1, at: n2, do: query}
limits: {timeout: 1s}
expect: {fail: [progress/unanswered, replica-agreement/missing-writes]}
