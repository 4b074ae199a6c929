name: torn-read
config: {fixed: false}
operations:
  transfer: {http: POST /transfer}
  show: {http: GET /balances}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
