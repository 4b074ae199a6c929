name: billing
adapter: ./adapter.mjs
config: {bug: none}
operations:
  charge: {args: {key: tx, amount: {const: 5}}}
tolerates: {crashes: true, loss: true}
limits: {patience: 20s}
members:
  ports: [http]
  env: {HOST: "{host}", PORT: "{port.http}"}
  command: node {folder}/app.cjs
  startOrder: [n1, worker] # n1 creates the consumer
  groups:
    worker: {command: "node {folder}/app.cjs", env: {BUG: "{config.bug}"}}
    db: {use: postgres, schema: ./schema.sql}
    broker: {use: nats}
