# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant votes without having prepared anything. Told to commit, it knows nothing of the payment and says that all is
# done.
scenario: done, says who knows nothing of it
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: unknown-acknowledged}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [atomic-commit/half, atomic-commit/phases, exactly-once/everywhere, money-conservation/credit, protocol/malformed]}
