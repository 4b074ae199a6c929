# yaml-language-server: $schema=../../specs/scenario.schema.json
# c1 deposits at n1 and then at n2, which lacks the first deposit. Later c1 reads c2's deposit at n2 and deposits again
# at n1, which lacks that one.
scenario: deposit does not wait for its session's earlier writes
system: branch-bank
nodes: {run: {mutant: deposits-not-held}}
config: {initialBalance: 100}
network: {delay: {constant: 20ms}}
steps:
  - {client: c1, at: n1, do: {deposit: {amount: 30}}}
  - {client: c1, at: n2, do: {deposit: {amount: 10}}}
  - {until: settled}
  - {client: c2, at: n2, do: {deposit: {amount: 5}}}
  - {client: c1, at: n2, do: query}
  - {client: c1, at: n1, do: {deposit: {amount: 1}}}
  - {until: settled}
expect: {fail: [monotonic-writes/order, writes-follow-reads/order]}
