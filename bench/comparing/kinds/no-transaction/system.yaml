name: no-transaction
config: {fixed: false}
operations:
  transfer: {http: POST /transfer}
tolerates: {loss: false} # after a lost reply, ioredis sends the transaction again
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
