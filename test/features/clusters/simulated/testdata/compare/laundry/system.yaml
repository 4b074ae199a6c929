name: laundry
config: {mode: plain}
operations:
  wash: {http: POST /wash}
  dry: {http: POST /dry}
tolerates: {crashes: false, loss: false}
members:
  ports: [http]
  inheritEnv: []
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  command: exec node {folder}/app.cjs
  groups:
    store: {use: redis}
