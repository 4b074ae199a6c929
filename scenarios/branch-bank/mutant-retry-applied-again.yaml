# yaml-language-server: $schema=../../specs/scenario.schema.json
# Every request of c1 is delivered twice, as if c1 had retried. The branch applies it twice.
scenario: retried request is applied twice
system: branch-bank
nodes: {run: {mutant: retry-applied-again}}
config: {initialBalance: 100}
faults:
  - {at: 0ms, duplicate: 1, only: {from: c1}}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {until: settled}
expect: {fail: [exactly-once/identity, exactly-once/twice]}
