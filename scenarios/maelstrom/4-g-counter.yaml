# Challenge 4 of Gossip Glomers. Nodes may use the service seq-kv.
# Run it with: touchstone run maelstrom/4-g-counter --node COMMAND
scenario: grow-only counter under partitions
system: g-counter
nodes: {count: 3}
workload: {rate: 100, duration: 20s}
limits: {recovery: 10s}
faults:
  - {nemesis: partition, interval: 10s}
