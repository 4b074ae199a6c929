# yaml-language-server: $schema=../../specs/scenario.schema.json
# After each of its two blocks, n2 sends another one for the same height.
scenario: rejected blocks are reported
system: mutex-ledger
nodes: {count: 2, n2: {run: {peer: second-block}}}
config: {initialBalance: 10}
steps:
  - {at: n2, transfer: {to: n1, amount: 2}, expect: ok}
  - {at: n2, transfer: {to: n1, amount: 1}, expect: ok}
emits:
  - {event: reject, node: n1, count: 2, requirement: reject-event}
