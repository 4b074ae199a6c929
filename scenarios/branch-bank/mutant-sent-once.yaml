# yaml-language-server: $schema=../../specs/scenario.schema.json
# The write that n1 sends to n2 is lost, and n1 never checks whether it was acknowledged.
scenario: lost write is not retransmitted
system: branch-bank
nodes: {run: {mutant: sent-once}}
config: {initialBalance: 100}
faults:
  - {when: {message: propagate_deposit, from: n1, to: n2, nth: 1}, loss: 1}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c2, at: n2, do: {deposit: {amount: 20}}}
  - {until: settled}
expect: {fail: [exactly-once/everywhere, replica-agreement/missing-writes]}
