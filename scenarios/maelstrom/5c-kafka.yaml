# Challenge 5c of Gossip Glomers. It sets no numeric target: compare the statistics with those of your 5b.
# Run it with: touchstone run maelstrom/5c-kafka --node COMMAND
scenario: log on two nodes with few messages
system: kafka
nodes: {count: 2}
workload: {clients: 4, rate: 1000, duration: 20s}
limits: {recovery: 10s}
