# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 deposits and queries at n1, then immediately queries n2. n2 does not have the deposit yet but replies anyway.
scenario: query does not wait for its session's writes
system: branch-bank
nodes: {run: {mutant: reads-not-held}}
config: {initialBalance: 100}
network: {delay: {constant: 20ms}}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n1, do: query}
  - {client: c1, at: n2, do: query}
  - {until: settled}
expect: {fail: [monotonic-reads/went-back, read-your-writes/stale-read]}
