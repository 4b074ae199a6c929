# yaml-language-server: $schema=../../specs/scenario.schema.json
# A branch stamps a message before it increments its clock, so the message has the clock of the previous event.
scenario: message is stamped before the clock is incremented
system: branch-bank
nodes: {run: {mutant: stamped-before-tick}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 10}}}
  - {until: settled}
expect: {fail: [lamport-clock/program-order]}
