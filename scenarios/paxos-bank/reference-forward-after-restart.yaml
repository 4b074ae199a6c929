# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader rejects forwarded transfers because their account is locked, and the client gives up. Duplicates of the
# FORWARD messages arrive once the leader has restarted and the account is free. They must have no effect.
scenario: duplicates of a rejected FORWARD arrive after a restart
system: paxos-bank
nodes: {count: 6}
config: {items: 20}
steps:
  - {until: settled}
  - {until: leader of g1, as: first, others: [second, third]}
  - {fault: {partition: [[n1, n2, n3], [n4, n5, n6]]}, as: apart}
  - {client: c1, at: first, do: {transfer: {from: 1, to: 11, amount: 1}}, background: true}
  - {wait: 20ms}
  - {fault: {duplicate: 1, by: 5s, only: {message: FORWARD}}, as: duplicates}
  - {client: c2, at: second, do: {transfer: {from: 1, to: 2, amount: 1}}, expect: fail}
  - {heal: duplicates}
  - {heal: apart}
  - {wait: 500ms}
  - {fault: {crash: first}, as: down}
  - {heal: down}
  - {wait: 5s}
  - {client: c2, at: second, do: {transfer: {from: 3, to: 4, amount: 1}}, expect: {result: applied}}
finally: {balances: {2: 10}}
requirements: [definite-errors]
