name: renewal
config: {fixed: false}
operations:
  renew: {http: POST /renew}
tolerates: {crashes: true, loss: true}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
