# yaml-language-server: $schema=../../specs/scenario.schema.json
# The client receives a reply while only the leader knows of the transfer. The leader crashes, and the next leader
# reuses the slot for another transfer.
scenario: leader acknowledges a transfer, then crashes
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: answered-before-agreed}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c2, at: n2, do: {transfer: {from: 3, to: 4, amount: 1}}}
faults:
  - {when: {message: ACCEPT, from: n1, to: n2, nth: 1}, loss: 1}
  - {when: {message: ACCEPT, from: n1, to: n3, nth: 1}, loss: 1}
  - {when: {message: transfer_ok, nth: 1}, for: 2s, crash: n1}
expect: {fail: [consensus/unchosen, exactly-once/lost, money-conservation/balance]}
