# yaml-language-server: $schema=../../specs/scenario.schema.json
# The leader is paused and partitioned while another one is elected and applies a transfer. When it resumes, it must
# confirm its leadership before it serves a read, and so it finds that it has been replaced.
scenario: deposed leader receives a linearizable read
system: paxos-bank
nodes: {count: 3}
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
