# yaml-language-server: $schema=../../specs/scenario.schema.json
# A candidate becomes leader as soon as it has its own promise. No data is lost in this run, because there is no
# competing candidate.
scenario: candidate becomes leader without a quorum
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: elected-by-half}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
expect: {fail: [consensus/leader]}
