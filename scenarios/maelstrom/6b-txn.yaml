# Challenge 6b of Gossip Glomers.
# Run it with: touchstone run maelstrom/6b-txn --node COMMAND
scenario: read-uncommitted transactions on two nodes
system: txn-rw-register
nodes: {count: 2}
config: {consistencyModels: [read-uncommitted]}
workload: {clients: 4, rate: 1000, duration: 20s}
limits: {recovery: 10s}
