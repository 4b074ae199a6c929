name: bookings
operations:
  login: {http: POST /login, weight: 0}
  book: {http: POST /bookings, args: {seat: {const: 1}}}
  cancel: {http: "DELETE /bookings/{seat}", args: {seat: {from: book.body.seat}}}
given: [login]
requests: {headers: {Authorization: "Bearer {login.body.token}"}}
errors: {sold out: refused}
compare:
  ignore: [requests]
  allow: [cancel + cancel]
config: {booking: atomic}
limits: {patience: 1s}
members:
  command: node {folder}/server.cjs
  ports: {http: 3000}
  env: {BOOKING: "{config.booking}"}
  groups: {cache: {use: redis}}
tolerates: {crashes: false, loss: false} # added on upgrading, because its writes are not atomic
