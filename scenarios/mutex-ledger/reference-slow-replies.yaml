# yaml-language-server: $schema=../../specs/scenario.schema.json
# n2's replies to n1 are slow, and n1 is briefly partitioned with its messages held. Safety must not depend on fast
# links: no node may enter on replies to an earlier request, and transfers must resume when the network heals.
scenario: slow replies
system: mutex-ledger
seed: 7
config: {initialBalance: 10}
workload: {clients: 3, operations: 60, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 3ms}}
faults:
  - {at: 100ms, for: 50ms, partition: [[n1], [n2, n3]]}
  - {when: {message: REPLY, from: n2, to: n1, nth: 3}, delay: 80ms}
  - {at: 0ms, delay: {uniform: [0ms, 20ms]}, only: {message: REPLY, from: n2, to: n1}}
requirements: [enter]
