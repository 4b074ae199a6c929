# Challenge 5a of Gossip Glomers.
# Run it with: touchstone run maelstrom/5a-kafka --node COMMAND
scenario: log on one node
system: kafka
nodes: {count: 1}
workload: {clients: 2, rate: 1000, duration: 20s}
limits: {recovery: 10s}
