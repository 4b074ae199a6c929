# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 deposits at n1 and then withdraws at n2. n2 does not have the deposit yet and refuses the withdrawal.
scenario: withdrawal does not wait for its session's deposit
system: branch-bank
nodes: {run: {mutant: withdrawals-not-held}}
config: {initialBalance: 100}
network: {delay: {constant: 20ms}}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n2, do: {withdraw: {amount: 120}}}
  - {until: settled}
expect: {fail: [read-your-writes/stale-refusal]}
