name: store
extends: g-set
adapter: ./http.mjs
config: {bug: none}
tolerates: {crashes: true, loss: true}
members:
  ports: [http]
  command: node {folder}/failover.mjs {port.http} {config.bug}
  groups:
    store: {use: redis, count: 2}
