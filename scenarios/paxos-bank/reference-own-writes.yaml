# yaml-language-server: $schema=../../specs/scenario.schema.json
# A node serves these reads from its own replica if that includes everything the client has written or read. Otherwise
# its leader serves them. A lagging follower must never return an older balance than the client has seen.
scenario: read-your-writes from followers
system: paxos-bank
seed: 1
nodes: {count: 6}
config: {items: 6, heartbeatMs: 100, patienceMs: 500}
workload: {clients: 4, operations: 80, mix: {transfer: 2, balance-own-writes: 3}, amount: [1, 3], route: any}
network: {delay: {exponential: 10ms}}
checks: [default, read-your-writes, monotonic-reads]
limits: {timeout: 10s, start: 30s}
requirements: [own-writes-read, hidden-holds, serializable]
