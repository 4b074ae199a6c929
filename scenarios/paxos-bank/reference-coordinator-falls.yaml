# yaml-language-server: $schema=../../specs/scenario.schema.json
# The coordinator's leader crashes while the participant is prepared and waiting for the decision. The next leader finds
# the transfer in the log and completes it.
scenario: coordinator crashes before it decides
system: paxos-bank
nodes: {count: 6}
config: {items: 20}
steps:
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 4}}}
  - {until: settled}
  - {client: c1, at: n5, do: {balance: {account: 11}}, expect: {balance: 14}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 1}, for: 2s, crash: leader of g1}
finally: {balances: {1: 6, 11: 14}}
