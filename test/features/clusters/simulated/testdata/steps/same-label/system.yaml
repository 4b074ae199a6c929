name: cards
adapter: ../http-adapter.mjs
operations:
  buy: {args: {id: unique}}
  list: {readOnly: true, weight: 0}
finalRead: list
checks: [./rules.mjs]
tolerates: {crashes: true, powerLoss: false, loss: false}
limits: {patience: 5s}
members:
  ports: [http]
  env: {PORT: "{port.http}"}
  command: node {folder}/app.mjs
  groups:
    cache: {use: redis}
