name: tenants
adapter: ../nats-adapter.mjs
operations:
  create: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs]
tolerates: {crashes: true, loss: false}
limits: {patience: 3s}
members:
  count: 1
  command: node {folder}/service.mjs
  groups:
    broker: {use: nats}
