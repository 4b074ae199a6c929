name: redis
extends: lin-kv
adapter: ./adapter.mjs
members:
  count: 1
  ports: [client]
  files:
    redis.conf: |
      bind {host}
      port {port.client}
      protected-mode no
      appendonly yes
      appendfsync always
  command: redis-server redis.conf
