# yaml-language-server: $schema=../../specs/scenario.schema.json
# Nine nodes in three clusters. Clients send local and cross-cluster transfers to any node, and no faults are injected.
# A transfer is refused only for insufficient funds and aborted only on a conflict with another transfer.
scenario: transfers within and between clusters
system: paxos-bank
seed: 1
nodes: {count: 9}
config: {items: 30, heartbeatMs: 100, patienceMs: 500}
workload: {clients: 4, operations: 60, mix: {transfer: 4, balance: 1}, amount: [1, 6], route: any}
limits: {timeout: 10s, start: 30s}
requirements: [money-conserved, atomic-commit, vote, replicas-agree, serializable]
