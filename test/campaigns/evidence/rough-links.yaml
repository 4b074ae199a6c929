# yaml-language-server: $schema=../../../specs/scenario.schema.json
# Five nodes with two clients each, long delays, duplicates, and two partitions that hold messages back. Delivery,
# consumption and reply are far apart, so a checker that guesses their order will guess wrong.
scenario: partial evidence over unreliable links
system: mutex-ledger
host: nats
nodes: {count: 5}
config: {holdMs: 2}
workload: {clients: 10, operations: 60, mix: {transfer: 4, balance: 1}, amount: [1, 8]}
network: {delay: {exponential: 15ms}, duplicate: 0.2}
faults:
  - {at: 200ms, for: 600ms, partition: [[n1, n2], [n3, n4, n5]]}
  - {at: 900ms, for: 400ms, partition: [[n1, n3, n5], [n2], [n4]]}
limits: {timeout: 2m, settle: 5m}
