# Challenge 5b of Gossip Glomers. Nodes may use the service lin-kv.
# Run it with: touchstone run maelstrom/5b-kafka --node COMMAND
scenario: log on two nodes
system: kafka
nodes: {count: 2}
workload: {clients: 4, rate: 1000, duration: 20s}
limits: {recovery: 10s}
