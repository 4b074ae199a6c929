# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1's second deposit reaches n3 before its first, and n3 applies it. A query at n3 then observes a write without its
# dependency.
scenario: writes are applied in arrival order
system: branch-bank
nodes: {run: {mutant: applied-on-arrival}}
config: {initialBalance: 100}
faults:
  - {when: {message: propagate_deposit, from: n1, to: n3, nth: 1}, delay: 80ms}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n2, do: {deposit: {amount: 20}}}
  - {wait: 20ms}
  - {client: c2, at: n3, do: query}
  - {until: settled}
expect: {fail: [causal-delivery/causal, monotonic-writes/elsewhere]}
