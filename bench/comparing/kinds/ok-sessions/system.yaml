name: ok-sessions
operations:
  login: {http: POST /login, args: {user: {const: ann}}}
  save: {http: PUT /address, args: {city: {oneOf: [Oslo, Rome]}}}
given: [login]
requests: {headers: {Authorization: "{login.body.token}"}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    cache: {use: redis}
