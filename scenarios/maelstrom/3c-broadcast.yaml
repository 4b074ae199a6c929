# Challenge 3c of Gossip Glomers.
# Run it with: touchstone run maelstrom/3c-broadcast --node COMMAND
scenario: broadcast under partitions
system: broadcast
nodes: {count: 5}
workload: {rate: 10, duration: 20s}
limits: {recovery: 10s}
faults:
  - {nemesis: partition, interval: 10s}
