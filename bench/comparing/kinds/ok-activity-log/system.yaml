name: ok-activity-log
operations:
  deposit: {http: POST /deposit, args: {amount: {int: [1, 2]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
