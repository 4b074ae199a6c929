name: lost-update
config: {fixed: false}
operations:
  deposit: {http: POST /deposit, args: {amount: {int: [1, 5]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
