# yaml-language-server: $schema=../../specs/scenario.schema.json
# A write ID is only a per-branch sequence number. The first writes of n1 and n2 have the same ID, so each branch
# ignores the other's as a duplicate. c1's next write depends on a write that n2 never applies, so n2 never applies it
# either.
scenario: write IDs do not include the branch
system: branch-bank
nodes: {run: {mutant: numbers-without-branch}}
config: {initialBalance: 100}
network: {delay: {constant: 10ms}}
steps:
  - together:
      - {client: c1, at: n1, do: {deposit: {amount: 10}}}
      - {client: c2, at: n2, do: {deposit: {amount: 20}}}
  - {client: c1, at: n1, do: {deposit: {amount: 5}}}
limits: {settle: 3s}
expect: {fail: [progress/unsettled]}
