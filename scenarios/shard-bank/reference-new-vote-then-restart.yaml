# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader accepts a transfer that reaches no other node. It then votes for its successor's transfer in the same slot,
# and restarts. It must recover the second vote, not the first.
scenario: node restarts after it has replaced a vote
system: shard-bank
nodes: {count: 3}
config: {items: 20, patienceMs: 60000}  # no election timer fires, so only requests change the leader
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {until: settled}
  - {until: leader of g1, as: old, others: [new, voter]}
  - {fault: {partition: [[c2], [old, voter]], drop: true}}  # c2 reaches only the new leader
  - {fault: {partition: [[c3], [new, voter]], drop: true}}  # c3 reaches only the old leader
  - {fault: {partition: {oneWay: [[old], [new, voter]]}, drop: true}, as: muted}
  - {client: c3, at: old, do: {transfer: {from: 3, to: 4, amount: 8, waitForQuorum: true}}, background: true}
  - {until: {message: ACCEPT, from: old}}
  - {fault: {crash: c3}}
  - {client: c2, at: new, do: {transfer: {from: 3, to: 5, amount: 8}}, expect: {result: applied}}
  - {heal: muted}
  - {until: settled}
  - {fault: {crash: old}, as: down}
  - {heal: down}
finally: {balances: {3: 2, 4: 10, 5: 18}}
limits: {quiet: 1s, settle: 30s, timeout: 20s, start: 30s}
requirements: [durable-votes]
