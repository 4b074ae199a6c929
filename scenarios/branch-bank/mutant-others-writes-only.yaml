# yaml-language-server: $schema=../../specs/scenario.schema.json
# n1 propagates two deposits, and the first is delayed. The second lists only other branches' writes as dependencies, so
# n2 applies it before the first.
scenario: dependencies omit the sender's own writes
system: branch-bank
nodes: {run: {mutant: others-writes-only}}
config: {initialBalance: 100}
faults:
  - {when: {message: propagate_deposit, from: n1, to: n2, nth: 1}, delay: 80ms, overtake: true}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n1, do: {deposit: {amount: 20}}}
  - {wait: 20ms}
  - {client: c2, at: n2, do: query}
  - {until: settled}
expect: {fail: [causal-delivery/fifo, monotonic-writes/elsewhere]}
