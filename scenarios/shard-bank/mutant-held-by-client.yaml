# yaml-language-server: $schema=../../specs/scenario.schema.json
# A transfer is in doubt after its client crashes. The restarted client debits the same account as if it were not
# locked.
scenario: a client's second transfer bypasses the lock of its first
system: shard-bank
host: sim
nodes: {count: 6, run: {mutant: held-by-client}}
config: {items: 20}
steps:
  - {until: settled}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 11, amount: 1}}}
  - {client: c1, at: n1, do: {transfer: {from: 1, to: 2, amount: 1}}}
faults:
  - {when: {message: 2PC-PREPARED, nth: 2}, for: 10ms, crash: c1}
expect: {fail: [lock-safety/exclusive]}
