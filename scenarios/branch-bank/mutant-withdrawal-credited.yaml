# yaml-language-server: $schema=../../specs/scenario.schema.json
# Branches handle a propagated withdrawal with the code for deposits. The other two branches add the amount that c1
# withdrew.
scenario: remote withdrawal is applied as a deposit
system: branch-bank
nodes: {run: {mutant: withdrawal-credited}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {withdraw: {amount: 30}}}
  - {until: settled}
expect: {fail: [money-conservation/balance, replica-agreement/final-balances]}
