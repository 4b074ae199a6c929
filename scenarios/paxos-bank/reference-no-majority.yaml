# yaml-language-server: $schema=../../specs/scenario.schema.json
# Two of a cluster's three nodes crash while a transfer request is in flight. The client gets no result, and no node may
# report a failure, because the transfer may still be applied. The other cluster keeps working.
scenario: cluster loses its quorum
system: paxos-bank
nodes: {count: 6}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: {result: applied}}
  - {client: c1, at: n3, do: {transfer: {from: 3, to: 4, amount: 2}}, expect: info}
  - {client: c2, at: n4, do: {transfer: {from: 11, to: 12, amount: 3}}, expect: {result: applied}}
faults:
  - {when: {message: transfer, from: c1, nth: 2}, for: 8s, crash: [n1, n2]}
finally:
  anyOf:
    - {balances: {1: 9, 2: 11, 3: 10, 4: 10, 11: 7, 12: 13}}
    - {balances: {1: 9, 2: 11, 3: 8, 4: 12, 11: 7, 12: 13}}
