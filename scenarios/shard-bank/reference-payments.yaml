# yaml-language-server: $schema=../../specs/scenario.schema.json
# Clients make local and cross-cluster transfers, and coordinate the cross-cluster ones themselves. No faults are
# injected.
scenario: clients coordinate their transfers
system: shard-bank
nodes: {count: 9}
config: {items: 60, heartbeatMs: 150, patienceMs: 750}
workload: {clients: 4, operations: 80, mix: {transfer: 3, balance: 1, balance-copy: 1}, amount: [1, 6]}
expect: pass
limits: {timeout: 20s, start: 30s}
requirements: [money-conserved, atomic-commit, replicas-agree, serializable]
