# Challenge 3d of Gossip Glomers. A solution to 3d or 3e must stay correct under partitions, without the targets.
# Run it with: touchstone run maelstrom/3d-broadcast-partitions --node COMMAND
scenario: broadcast on 25 nodes under partitions
system: broadcast
nodes: {count: 25}
workload: {rate: 100, duration: 20s}
limits: {recovery: 10s}
network: {delay: 100ms}
faults:
  - {nemesis: partition, interval: 10s}
