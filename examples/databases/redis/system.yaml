name: redis
description: a set in Redis, with two replicas and three sentinels
extends: g-set
adapter: ./redis.mjs
config:
  wait: false # whether a write is confirmed with WAIT on every replica
members:
  count: 3
  ports: [client]
  requires: {redis-server: "apt-get install redis-server, or conda install -c conda-forge redis-server"}
  # Sentinel rewrites these files when the primary changes, so a restarted member keeps its role.
  files:
    redis.conf: |
      bind {host}
      port {port.client}
      protected-mode no
      appendonly yes
      repl-diskless-sync-delay 0
      {unless first:replicaof {first:{host} {port.client}}}
  command: redis-server redis.conf
  groups:
    sentinel:
      count: 3
      ports: [client]
      files:
        sentinel.conf: |
          bind {host}
          port {port.client}
          protected-mode no
          sentinel monitor db {first:{host} {port.client}} 2
          sentinel down-after-milliseconds db 1000
          sentinel failover-timeout db 3000
      command: redis-server sentinel.conf --sentinel
