# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every deposit that n1 propagates to n2 is delivered twice, and n2 applies both copies.
scenario: duplicate write is applied twice
system: branch-bank
nodes: {run: {mutant: duplicates-applied}}
config: {initialBalance: 100}
faults:
  - {at: 0ms, duplicate: 1, only: {message: propagate_deposit, from: n1, to: n2}}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {until: settled}
expect: {fail: [causal-delivery/duplicate, exactly-once/twice, money-conservation/balance, replica-agreement/final-balances]}
