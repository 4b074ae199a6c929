# Challenge 3e of Gossip Glomers.
# Run it with: touchstone run maelstrom/3e-broadcast --node COMMAND
scenario: broadcast on 25 nodes with few messages
system: broadcast
nodes: {count: 25}
workload: {rate: 100, duration: 20s}
limits: {recovery: 10s}
network: {delay: 100ms}
targets: {messagesPerOperation: 20, medianStableLatency: 1s, maxStableLatency: 2s}
