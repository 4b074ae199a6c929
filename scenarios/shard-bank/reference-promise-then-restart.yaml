# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node promises a higher ballot and restarts before it has voted in it. Then the old leader, which does not know that
# it was replaced, proposes a transfer. The node must remember its promise and reject the proposal.
scenario: node restarts between a promise and a proposal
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
  - {client: c2, at: new, do: {balance: {account: 1}}, expect: {balance: 9}}  # a read needs a promise, but no vote
  - {fault: {partition: {isolate: new}, drop: true}, as: new-isolated}
  - {fault: {crash: voter}, as: down}
  - {heal: down}
  - {until: settled}
  - {fault: {loss: 1, only: {message: HEARTBEAT}}}  # a rejected heartbeat would warn the old leader
  - {heal: old-isolated}
  - {client: c3, at: old, do: {transfer: {from: 3, to: 4, amount: 8, waitForQuorum: true}}}
  - {fault: {partition: {isolate: old}}}
  - {heal: new-isolated}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 5, amount: 8}}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [promise]
