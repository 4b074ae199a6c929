name: accounts
config: {fixed: false}
operations:
  pay: {http: POST /pay}
  repay: {http: POST /repay}
  total: {http: GET /total}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups: {db: {use: postgres, schema: ./schema.sql}}
