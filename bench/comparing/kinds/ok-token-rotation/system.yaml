name: ok-token-rotation
operations:
  login: {http: POST /login}
  refresh: {http: POST /refresh, args: {token: {from: login.body.token}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
