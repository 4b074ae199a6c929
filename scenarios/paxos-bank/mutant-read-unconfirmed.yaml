# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader is paused and partitioned while another one is elected and applies a transfer. When it resumes, it still
# considers itself leader and returns its own balance.
scenario: deposed leader serves a stale read
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: read-unconfirmed}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n2, do: {balance-eventual: {account: 3}}}
  - {wait: 1200ms}
  - {client: c1, at: n2, do: {transfer: {from: 1, to: 2, amount: 1}}}
  - {client: c2, at: n1, do: {balance-linearizable: {account: 1}}}
faults:
  - {when: {message: balance, from: c1, nth: 1}, for: 1300ms, pause: n1}
  - {when: {message: balance, from: c1, nth: 1}, for: 2s, partition: [[n1], [n2, n3]]}
checks: [{linearizability: {model: bank}}, {serializability: {level: strict-serializable}}]
expect: {fail: [linearizability/no-order, serializability/G-single-realtime]}
