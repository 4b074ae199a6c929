# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1's second deposit reaches n3 before the first, on which it depends. n3 acknowledges and discards it, so it is never
# retransmitted.
scenario: out-of-order write is acknowledged and discarded
system: branch-bank
nodes: {run: {mutant: early-forgotten}}
config: {initialBalance: 100}
faults:
  - {when: {message: propagate_deposit, from: n1, to: n3, nth: 1}, delay: 50ms}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n2, do: {deposit: {amount: 20}}}
  - {until: settled}
expect: {fail: [exactly-once/everywhere, replica-agreement/missing-writes]}
