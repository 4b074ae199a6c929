name: lazy-row
config: {fixed: false}
operations:
  add: {http: POST /cart, args: {count: {int: [1, 3]}}}
  show: {http: GET /cart}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
