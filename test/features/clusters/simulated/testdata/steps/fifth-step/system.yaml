name: parcels
adapter: ./adapter.mjs
operations:
  send: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs]
tolerates: {crashes: true, loss: false}
limits: {patience: 5s}
members:
  command: node {folder}/service.mjs
  ready: consuming
  groups:
    broker: {use: nats}
