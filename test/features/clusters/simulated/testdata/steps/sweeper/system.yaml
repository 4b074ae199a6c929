name: tickets
adapter: ../http-adapter.mjs
config: {bug: none, leaseMs: 0}
operations:
  buy: {args: {id: unique}}
  read: {readOnly: true, weight: 0}
finalRead: read
checks: [./rules.mjs]
limits: {patience: 20s}
members:
  count: 2
  ports: [http]
  env: {PORT: "{port.http}", BUG: "{config.bug}", LEASE_MS: "{config.leaseMs}"}
  command: node {folder}/app.mjs
  groups:
    cache: {use: redis}
