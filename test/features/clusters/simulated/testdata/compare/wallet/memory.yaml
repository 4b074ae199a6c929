name: memory-wallet
adapter: ./adapter.mjs
config: {mode: memory-race}
operations: {pay: {}, total: {readOnly: true, weight: 0}}
finalRead: total
limits: {patience: 10s}
tolerates: {crashes: false, loss: false}
members:
  ports: [http]
  inheritEnv: []
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  command: exec node {folder}/app.cjs
