name: logins
operations:
  login: {http: POST /login, args: {password: {const: made-up-password}}}
  list:
    http: "GET /orders/{session}/{cookie.sid}"
    args: {session: {from: login.body.token}}
    headers: {Authorization: "Bearer {session}"}
checks: [./rules.mjs]
tolerates: {crashes: false, loss: false}
members:
  command: node {folder}/server.js
  ports: [http]
  env: {PORT: "{port.http}"}
