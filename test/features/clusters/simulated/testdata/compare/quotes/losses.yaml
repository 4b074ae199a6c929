name: quotes
config: {mode: correct}
operations:
  price: {http: POST /price}
  rate: {http: POST /rate}
tolerates: {loss: true, crashes: false}
limits: {patience: 3s}
members:
  ports: [http]
  inheritEnv: []
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  command: exec node {folder}/app.cjs
  groups:
    store: {use: redis}
