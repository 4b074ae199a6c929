name: shipping
adapter: ../nats-adapter.mjs
operations:
  order: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs]
tolerates: {crashes: true, loss: true}
limits: {patience: 5s}
members:
  count: 1
  command: node {folder}/service.mjs
  groups:
    broker: {use: nats}
