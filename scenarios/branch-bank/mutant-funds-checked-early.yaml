# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 reads a balance of 0 at n1, then withdraws at n2, which still has the old balance. n2 checks the funds, holds the
# request until it has caught up, and then applies the withdrawal without checking again.
scenario: balance is checked before the request is held
system: branch-bank
nodes: {run: {mutant: funds-checked-early}}
config: {initialBalance: 100}
faults:
  - {when: {message: propagate_withdraw, from: n1, to: n2, nth: 1}, delay: 60ms}
steps:
  - {client: c2, at: n1, do: {withdraw: {amount: 100}}}
  - {client: c1, at: n1, do: query}
  - {client: c1, at: n2, do: {withdraw: {amount: 60}}}
  - {until: settled}
expect: {fail: [money-conservation/overdraft]}
