name: redis-cluster
description: a set in a Redis Cluster of three shards, each with one replica
extends: g-set
adapter: ./redis-cluster.mjs
config:
  wait: false # whether a write is confirmed with WAIT on the replica
members:
  count: 6
  shards: 3
  ports: [client, bus]
  requires: {redis-server: "apt-get install redis-server, or conda install -c conda-forge redis-server"}
  files:
    redis.conf: |
      bind {host}
      port {port.client}
      protected-mode no
      appendonly yes
      appendfsync always
      repl-diskless-sync-delay 0
      cluster-enabled yes
      cluster-port {port.bus}
      cluster-node-timeout 1000
      cluster-allow-replica-migration no
  command: redis-server redis.conf
