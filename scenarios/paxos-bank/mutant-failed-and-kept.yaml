# yaml-language-server: $schema=../../specs/scenario.schema.json
# Both followers are down, so the leader reports to the client that the transfer failed. When they restart, the leader
# gets the transfer chosen.
scenario: transfer is reported as failed, then applied
system: paxos-bank
host: sim
nodes: {count: 3, run: {mutant: failed-and-kept}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: transfer, from: c1, nth: 1}, for: 300ms, crash: [n2, n3]}
expect: {fail: [exactly-once/ghost, serializability/thin-air]}
