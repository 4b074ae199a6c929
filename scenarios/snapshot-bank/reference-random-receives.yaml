# yaml-language-server: $schema=../../specs/scenario.schema.json
# Nodes buffer arriving messages until a client asks them to receive one from a random channel. Messages from different
# channels are consumed out of arrival order, but each channel stays FIFO.
scenario: nodes receive from random channels
system: snapshot-bank
seed: 2
nodes: {count: 3}
config: {initialBalance: 50, manual: true}
workload: {clients: 3, operations: 180, mix: {send: 5, receive: 9, snapshot: 1, collect: 1, balance: 1}, amount: [1, 30]}
network: {delay: {exponential: 2ms}}
requirements: [receive, fifo, merge-clocks, progress]
