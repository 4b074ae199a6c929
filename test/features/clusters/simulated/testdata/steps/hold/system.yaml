name: credit
adapter: ../http-adapter.mjs
config: {locks: false}
operations:
  buy: {}
  top-up: {}
  read: {readOnly: true, weight: 0}
finalRead: read
checks: [./rules.mjs]
limits: {patience: 2s}
tolerates: {crashes: false, loss: false}
members:
  ports: [http]
  env: {PORT: "{port.http}", LOCKS: "{config.locks}"}
  command: node {folder}/app.mjs
  groups:
    cache: {use: redis}
