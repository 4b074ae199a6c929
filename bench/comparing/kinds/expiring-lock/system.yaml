name: expiring-lock
config: {fixed: false}
operations:
  deposit: {http: POST /deposit, args: {amount: {int: [1, 2]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
    cache: {use: redis}
