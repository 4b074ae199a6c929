# Challenge 6c of Gossip Glomers.
# Run it with: touchstone run maelstrom/6c-txn --node COMMAND
scenario: read-committed transactions stay available under partitions
system: txn-rw-register
nodes: {count: 2}
config: {consistencyModels: [read-committed]}
workload: {clients: 4, rate: 1000, duration: 20s}
limits: {recovery: 10s}
faults:
  - {nemesis: partition, interval: 10s}
targets: {availability: 100%}
