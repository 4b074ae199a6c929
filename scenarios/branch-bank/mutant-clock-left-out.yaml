# yaml-language-server: $schema=../../specs/scenario.schema.json
# Deposits are propagated with a clock but withdrawals without one, as can happen when they use separate code.
scenario: withdrawal is propagated without a clock
system: branch-bank
nodes: {run: {mutant: clock-left-out}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 10}}}
  - {client: c1, at: n1, do: {withdraw: {amount: 5}}}
  - {until: settled}
expect: {fail: [lamport-clock/missing-clock]}
