name: deadlock
config: {fixed: false}
operations:
  transfer: {http: POST /transfer, args: {source: {int: [1, 2]}, target: {int: [1, 2]}}}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}", FIXED: "{config.fixed}"}
  groups:
    db: {use: postgres, schema: ./schema.sql}
