name: quotes
config: {mode: correct}
operations:
  price: {http: POST /price}
  discount: {http: POST /discount}
  quote: {http: POST /quote}
  rate: {http: POST /rate}
tolerates: {crashes: true, loss: false}
limits: {patience: 3s}
members:
  ports: [http]
  inheritEnv: []
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  command: exec node {folder}/app.cjs
  groups:
    store: {use: redis}
