# Three clients fight for the ledger while n2's replies crawl: safety must not depend on fast links.
scenario: slow replies
system: mutex-ledger
seed: 7
nodes: {count: 3, run: reference}
workload: {clients: 3, operations: 60, mix: {transfer: 3, balance: 1}, amount: [1, 6]}
network: {delay: {exponential: 5ms}, order: fifo}
faults:
  - {at: 100ms, for: 50ms, partition: [[n1], [n2, n3]]}
  - {when: {message: REPLY, from: n2, to: n1, nth: 3}, delay: 80ms}
checks: [mutual-exclusion, lamport-clock, hash-chain, money-conservation]
expect: pass
