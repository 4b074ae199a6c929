name: guard-first
config: {fixed: false}
operations:
  claim: {http: POST /gift}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    cache: {use: redis}
