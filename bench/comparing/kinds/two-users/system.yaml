name: two-users
config: {fixed: false}
operations:
  login: {http: POST /login, args: {user: {const: ann}}, weight: 0}
  reserve: {http: POST /reserve, args: {seat: {int: [1, 2]}}}
given: [login]
requests: {headers: {Authorization: "{login.body.token}"}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
