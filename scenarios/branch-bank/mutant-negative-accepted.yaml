# yaml-language-server: $schema=../../specs/scenario.schema.json
# The branch accepts a negative deposit, which takes money out without a balance check.
scenario: negative deposit is accepted
system: branch-bank
nodes: {run: {mutant: negative-accepted}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: -5}}}
  - {until: settled}
expect: {fail: [money-conservation/impossible-transfer, protocol/malformed]}
