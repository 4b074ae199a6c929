name: wallet
adapter: ./adapter.mjs
config: {mode: atomic}
operations: {pay: {}}
tolerates: {crashes: true, loss: true}
limits: {patience: 10s}
members:
  ports: [http]
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  command: exec node {folder}/app.cjs
  groups:
    store: {use: redis}
