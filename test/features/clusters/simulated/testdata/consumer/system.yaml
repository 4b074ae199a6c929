name: shipping
adapter: ./adapter.mjs
operations:
  order: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs]
config: {bug: none}
tolerates: {crashes: true, loss: true}
members:
  count: 1
  command: node {folder}/service.mjs {config.bug}
  groups: {broker: {use: nats}}
