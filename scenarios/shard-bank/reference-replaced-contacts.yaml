# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both contact servers are partitioned from their clusters but still consider themselves leaders. The client gets its
# votes from other nodes and then sends its commit to these two, which have no record of the transfer. They must not
# reject it.
scenario: deposed leaders receive a commit
system: shard-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1, via: n4}}}
  - {until: settled}
  - {until: leader of g1, as: sender}
  - {until: leader of g2, as: receiver}
  - {fault: {partition: {isolate: sender}, drop: true}}
  - {fault: {partition: {isolate: receiver}, drop: true}}
  - {client: c1, at: sender, do: {transfer: {from: 2, to: 12, amount: 1, via: receiver, waitForQuorum: true}}, expect: ok}
finally: {balances: {2: 9, 12: 11}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [unknown-decision]
