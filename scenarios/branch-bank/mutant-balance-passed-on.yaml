# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two customers deposit concurrently at two branches, and each branch propagates its new balance. Each update overwrites
# the other deposit. Without concurrent writes the totals would be correct.
scenario: new balance is propagated instead of the amount
system: branch-bank
nodes: {run: {mutant: balance-passed-on}}
config: {initialBalance: 100}
network: {delay: {constant: 10ms}}
steps:
  - together:
      - {client: c1, at: n1, do: {deposit: {amount: 10}}}
      - {client: c2, at: n2, do: {deposit: {amount: 20}}}
  - {until: settled}
expect: {fail: [money-conservation/balance, replica-agreement/final-balances]}
