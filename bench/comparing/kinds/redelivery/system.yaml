name: redelivery
config: {fixed: false}
operations:
  deposit: {http: POST /deposit}
tolerates: {loss: false} # after a lost reply, ioredis sends the command again
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    cache: {use: redis}
    worker: {command: "node {folder}/worker.cjs", env: {FIXED: "{config.fixed}"}}
