name: bookings-given
adapter: ./stateless-adapter.mjs
operations:
  login: {args: {user: {const: ann}}, weight: 0}
  cancel: {args: {id: {from: book.body.id}, token: {from: login.body.access_token}}}
  book: {args: {seat: unique, token: {from: login.body.access_token}}}
  list: {readOnly: true, weight: 0}
given: [login]
finalRead: list
checks: [./rules.mjs]
tolerates: {crashes: true, loss: true}
limits: {patience: 3s}
members:
  ports: [http]
  env: {PORT: "{port.http}"}
  command: /usr/bin/python3 {folder}/app.py
