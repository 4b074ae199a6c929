name: no-transaction
config: {fixed: false}
operations:
  transfer: {http: POST /transfer}
tolerates: {crashes: true}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    cache: {use: redis}
