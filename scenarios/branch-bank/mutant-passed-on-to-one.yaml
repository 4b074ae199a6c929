# yaml-language-server: $schema=../../specs/scenario.schema.json
# Each branch has one connection per peer, but all of them use the same address. n1 reaches only n2, and n2 and n3 reach
# only n1.
scenario: writes are propagated to only one branch
system: branch-bank
nodes: {run: {mutant: passed-on-to-one}}
config: {initialBalance: 100}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c2, at: n2, do: {deposit: {amount: 20}}}
  - {client: c3, at: n3, do: {deposit: {amount: 10}}}
  - {until: settled}
expect: {fail: [exactly-once/everywhere, replica-agreement/missing-writes]}
