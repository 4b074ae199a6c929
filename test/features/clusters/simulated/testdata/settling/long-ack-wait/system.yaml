name: shipping
adapter: ./adapter.mjs
operations:
  order: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs]
tolerates: {crashes: true, loss: true}
limits: {patience: 10s}
members:
  count: 1
  command: node {folder}/service.mjs
  groups:
    broker: {use: nats}
