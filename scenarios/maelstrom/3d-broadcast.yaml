# Challenge 3d of Gossip Glomers.
# Run it with: touchstone run maelstrom/3d-broadcast --node COMMAND
scenario: broadcast on 25 nodes with low latency
system: broadcast
nodes: {count: 25}
workload: {rate: 100, duration: 20s}
limits: {recovery: 10s}
network: {delay: 100ms}
targets: {messagesPerOperation: 30, medianStableLatency: 400ms, maxStableLatency: 600ms}
