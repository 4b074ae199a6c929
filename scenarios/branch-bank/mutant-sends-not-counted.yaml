# yaml-language-server: $schema=../../specs/scenario.schema.json
# A branch propagates a write with the clock that it had when it received the request, so two of its events have the
# same clock.
scenario: clock is not incremented on send
system: branch-bank
nodes: {run: {mutant: sends-not-counted}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 10}}}
  - {until: settled}
expect: {fail: [lamport-clock/program-order]}
