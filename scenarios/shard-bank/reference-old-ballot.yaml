# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader is replaced without knowing it, and proposes a transfer for a slot that its successor has filled. The third
# node has promised the higher ballot, so it must reject the proposal.
scenario: replaced leader proposes in its old ballot
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [new, voter]}
  - {fault: {partition: [[c2], [old, voter]], drop: true}}  # c2 reaches only the new leader
  - {fault: {partition: [[c3], [new, voter]], drop: true}}  # c3 reaches only the old leader
  - {fault: {partition: {isolate: old}, drop: true}, as: old-isolated}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 4, amount: 8}}, expect: {result: applied}}
  - {fault: {partition: {isolate: new}, drop: true}}
  - {fault: {loss: 1, only: {message: HEARTBEAT, from: old}}}  # a rejected heartbeat would warn the old leader
  - {heal: old-isolated}
  - {client: c3, at: old, do: {transfer: {from: 3, to: 5, amount: 8, waitForQuorum: true}}}
finally: {balances: {3: 2, 4: 18, 5: 10}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [promise]
