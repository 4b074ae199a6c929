# yaml-language-server: $schema=../../specs/scenario.schema.json
# On receipt, a branch takes the maximum of the two clocks but does not add one. n1's first receive event has the same
# clock as the send, and its second has the same clock as n1's previous event.
scenario: clock is not incremented on receipt
system: branch-bank
nodes: {run: {mutant: clock-without-step}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 10}}}
  - {client: c2, at: n1, do: {deposit: {amount: 10}}}
  - {until: settled}
expect: {fail: [lamport-clock/program-order, lamport-clock/receive]}
