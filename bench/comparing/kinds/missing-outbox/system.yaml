name: missing-outbox
config: {fixed: false}
operations:
  order: {http: POST /orders}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    cache: {use: redis}
