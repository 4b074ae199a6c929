# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader declares its first transfer chosen before any other node has accepted it. If the leader crashed now, the
# transfer would be lost.
scenario: leader commits with one vote of three
system: shard-bank
host: sim
nodes: {count: 3, run: {mutant: chosen-by-half}}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: ACCEPT, from: n1}, delay: 50ms}
expect: {fail: [consensus/unchosen]}
