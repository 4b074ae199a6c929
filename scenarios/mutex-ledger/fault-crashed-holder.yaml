# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2 crashes just after it enters the critical section for the third time, then restarts. The protocol does not tolerate
# crashes: no node replies for the crashed one, and it restarts without its clock or ledger.
scenario: node crashes inside the critical section
system: mutex-ledger
seed: 1
host: sim
config: {initialBalance: 10}
workload: {clients: 3, operations: 30, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {when: {event: enter, node: n2, nth: 3}, for: 50ms, crash: holder}
limits: {timeout: 1s, settle: 5s}
expect: {fail: [lamport-clock/restart, money-conservation/balance]}
