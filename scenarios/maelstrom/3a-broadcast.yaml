# Challenge 3a of Gossip Glomers.
# Run it with: touchstone run maelstrom/3a-broadcast --node COMMAND
scenario: broadcast on one node
system: broadcast
nodes: {count: 1}
workload: {rate: 10, duration: 20s}
limits: {recovery: 10s}
