name: shelf
config: {mode: correct}
operations:
  login: {http: POST /login, weight: 0}
  stock: {http: POST /stock, args: {token: {from: login.body.token}}}
  lend: {http: POST /lend, args: {token: {from: login.body.token}}}
  rate: {http: POST /rate, args: {token: {from: login.body.token}}}
given: [{login: {}}]
tolerates: {loss: true, crashes: false}
limits: {patience: 20s}
members:
  ports: [http]
  inheritEnv: []
  env: {PORT: "{port.http}", MODE: "{config.mode}"}
  command: exec node {folder}/app.cjs
  groups:
    store: {use: redis}
