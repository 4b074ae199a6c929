name: quotes
operations:
  login: {http: POST /login, weight: 0}
  accept: {http: POST /accept, headers: {Session: "{login.headers.session}"}}
given: [login]
tolerates: {crashes: false, loss: false}
members:
  ports: [http]
  inheritEnv: []
  env: {PORT: "{port.http}"}
  command: exec node {folder}/app.cjs
  groups:
    store: {use: redis}
