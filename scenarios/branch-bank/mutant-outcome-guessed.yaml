# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1's request is lost. When the harness asks for its outcome at the end, the branches report it as applied, only
# because they did not refuse it.
scenario: branch reports an unknown transaction as applied
system: branch-bank
nodes: {run: {mutant: outcome-guessed}}
config: {initialBalance: 100}
faults:
  - {when: {message: deposit, from: c1, to: n1, nth: 2}, loss: 1}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n1, do: {deposit: {amount: 20}}}
limits: {timeout: 300ms}
expect: {fail: [exactly-once/outcome]}
