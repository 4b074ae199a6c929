# yaml-language-server: $schema=../../specs/scenario.schema.json
# Four customers switch branches faster than writes propagate. A customer must see its own deposit at the next branch,
# and no branch may apply a write before the writes that its customer had observed.
scenario: customers move between branches
system: branch-bank
seed: 1
config: {initialBalance: 200}
workload: {clients: 4, operations: 60, mix: {deposit: 2, withdraw: 1, query: 3}, amount: [1, 20], route: any}
network: {delay: {exponential: 20ms}}
requirements: [hold, read-your-writes, monotonic-reads, clocks-increase]
