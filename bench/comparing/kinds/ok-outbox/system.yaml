name: ok-outbox
operations:
  order: {http: POST /orders}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    cache: {use: redis}
