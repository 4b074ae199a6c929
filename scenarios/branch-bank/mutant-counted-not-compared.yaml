# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 has made one write, and n2 has applied one write by another customer. n2 compares only the counts and answers the
# query.
scenario: write sets are compared by size
system: branch-bank
nodes: {run: {mutant: counted-not-compared}}
config: {initialBalance: 100}
network: {delay: {constant: 20ms}}
steps:
  - {client: c2, at: n2, do: {deposit: {amount: 5}}}
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n2, do: query}
  - {until: settled}
expect: {fail: [read-your-writes/stale-read]}
