name: bookings
operations:
  login: {http: POST /login, args: {user: {const: ann}}, weight: 0}
  book: {http: POST /bookings, args: {seat: {int: [1, 3]}}}
  cancel: {http: "DELETE /bookings/{id}", args: {id: {from: book.body.id}}}
  pay: {nats: payments.create, args: {booking: {from: book.body.id}}}
given: [login]
requests: {headers: {Authorization: "Bearer {login.body.token}"}}
members:
  command: node {folder}/server.js
  ports: {http: 3000}
  env: {HOST: "{host}"}
  migrate: node {folder}/migrate.js
  groups: {postgres: {use: postgres}, nats: {use: nats}}
