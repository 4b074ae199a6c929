# yaml-language-server: $schema=../../specs/scenario.schema.json
# The participant votes without preparing anything. When the commit arrives, it has no record of the transfer but
# acknowledges it.
scenario: participant acknowledges a commit that it never prepared
system: paxos-bank
host: sim
nodes: {count: 6, run: {mutant: unknown-acknowledged}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
expect: {fail: [atomic-commit/half, atomic-commit/phases, exactly-once/everywhere, money-conservation/credit, protocol/malformed]}
