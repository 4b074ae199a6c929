name: leaked-lock
config: {fixed: false}
operations:
  export: {http: POST /exports}
tolerates: {loss: false} # after a lost reply, ioredis sends the command again
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
