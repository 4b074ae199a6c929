# Challenge 6a of Gossip Glomers.
# Run it with: touchstone run maelstrom/6a-txn --node COMMAND
scenario: transactions on one node
system: txn-rw-register
nodes: {count: 1}
config: {consistencyModels: [read-uncommitted]}
workload: {clients: 2, rate: 1000, duration: 20s}
limits: {recovery: 10s}
targets: {availability: 100%}
