# Challenge 3b of Gossip Glomers.
# Run it with: touchstone run maelstrom/3b-broadcast --node COMMAND
scenario: broadcast on five nodes
system: broadcast
nodes: {count: 5}
workload: {rate: 10, duration: 20s}
limits: {recovery: 10s}
