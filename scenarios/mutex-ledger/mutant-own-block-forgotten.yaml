# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node broadcasts its block and replies to the client, but does not append the block to its own chain.
scenario: node does not append its own block
system: mutex-ledger
nodes: {run: {mutant: own-block-forgotten}}
config: {initialBalance: 10}
steps:
  - {client: c1, at: n1, do: {transfer: {to: n2, amount: 1}}}
expect: {fail: [exactly-once/everywhere, exactly-once/lost, money-conservation/balance, replica-agreement/missing-blocks]}
