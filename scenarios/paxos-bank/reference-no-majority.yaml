# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two of a cluster's three nodes crash while a transfer request is in flight. The client gets no result, and no node may
# report a failure, because the transfer may still be applied. The other cluster keeps working.
scenario: cluster loses its quorum
system: paxos-bank
nodes: {count: 6}
config: {items: 20, heartbeatMs: 100, patienceMs: 500}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 10, to: 20, amount: 1}}, expect: {anyOf: [{result: applied}, fail, info]}}
  - {until: leader of g1, as: old, others: [a, b]}
  - {fault: {when: {message: transfer, from: c1}, crash: [old, a]}}
  - {client: c1, at: b, do: {transfer: {from: 3, to: 4, amount: 2}}, expect: info}
  - {client: c2, at: n4, do: {transfer: {from: 11, to: 12, amount: 3}}, expect: {result: applied}}
finally:
  anyOf:
    - {balances: {3: 10, 4: 10, 11: 7, 12: 13}}
    - {balances: {3: 8, 4: 12, 11: 7, 12: 13}}
limits: {timeout: 10s, start: 30s}
requirements: [chosen-by-quorum, durable-votes, progress]
