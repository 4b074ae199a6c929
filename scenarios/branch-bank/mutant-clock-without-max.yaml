# yaml-language-server: $schema=../../specs/scenario.schema.json
# On receipt, a branch increments its clock and ignores the message's clock. n3 has received few messages, so its
# receive events get lower clocks than the corresponding sends.
scenario: clock ignores the clocks of received messages
system: branch-bank
nodes: {run: {mutant: clock-without-max}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 10}}}
  - {client: c1, at: n1, do: {deposit: {amount: 10}}}
  - {client: c1, at: n1, do: {deposit: {amount: 10}}}
  - {until: settled}
expect: {fail: [lamport-clock/receive]}
