name: cache-redis
config: {fixed: false}
operations:
  reprice: {http: PUT /price, args: {price: {int: [20, 23]}}}
  show: {http: GET /price}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    cache: {use: redis}
